title: Leaked reservations use up the pod addresses
procedure: >
  The runtime lost its sandboxes without calling the CNI plugin, so host-local still reserves their addresses.
source: https://www.cni.dev/plugins/current/ipam/host-local/
nodes: 1
repairable: true
conditions:
  workers: [0, 2]
  nodes: [1, 3]
  cluster: [default]
run:
  - node: apps
    script: |
      cd /var/lib/cni/networks/lab
      net=$(jq -r '.plugins[0].ipam.subnet' /etc/cni/net.d/10-lab.conflist)
      for i in $(seq 2 254); do ip=${net%.*}.$i; [ -e $ip ] || { printf '%s\r\neth0' dead$(openssl rand -hex 30) >$ip; }; done
undo:
  - node: apps
    script: |
      # A sandbox that is still starting has an address before the runtime lists it.
      crictl pods -q >/root/sandboxes
      old=$(find /var/lib/cni/networks/lab -name '10.*' ! -newermt '10 seconds ago')
      grep -sLFf /root/sandboxes $old | xargs -r rm -f
  - node: workstation
    script: |
      kubectl -n shop delete pods -l app=cart --field-selector status.phase=Pending --wait=false
