title: Leaked reservations use up the pod addresses
procedure: >
  The runtime lost its sandboxes without calling the CNI plugin, so host-local still reserves their addresses.
source: https://www.cni.dev/plugins/current/ipam/host-local/
nodes: 1
repairable: true
conditions:
  nodes: [1, 3]
  cluster: [default]
run:
  - node: all
    script: |
      cd /var/lib/cni/networks/lab
      net=$(jq -r '.plugins[0].ipam.subnet' /etc/cni/net.d/10-lab.conflist)
      for i in $(seq 2 254); do ip=${net%.*}.$i; [ -e $ip ] || { printf '%s\r\neth0' dead$(openssl rand -hex 30) >$ip; }; done
