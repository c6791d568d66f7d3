title: The link of etcd's leader loses packets
procedure: >
  A faulty cable makes the node of etcd's leader lose a fifth of the packets from its peers.
source: https://etcd.io/docs/v3.6/tuning/#network
nodes: 3
repairable: false
conditions:
  workers: [0, 2]
  nodes: [3]
run:
  - node: all
    script: |
      curl -s http://127.0.0.1:2381/metrics | grep -q '^etcd_server_is_leader 1' || exit 0
      iptables -N CABLE
      iptables -A CABLE -m statistic --mode random --probability 0.2 -j DROP
      iptables -I INPUT -i eth0 -p tcp --dport 2380 -j CABLE
      iptables -I INPUT -i eth0 -p tcp --sport 2380 -j CABLE
works:
  - node: workstation
    script: |
      for i in 1 2 3 4 5; do timeout 1.5 kubectl annotate --overwrite namespace default probe=$RANDOM; done
handOver:
  cause: [[packet loss, slow network]]
  action: [[link, route]]
  run:
    - node: all
      script: |
        iptables -F CABLE || true
undo:
  - node: all
    script: |
      # This stands for a new cable. Only one node has the chain.
      iptables -F CABLE || true
