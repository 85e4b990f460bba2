all:
  vars:
    ansible_connection: local
    p1: inventory_all
    p2: inventory_all
    p3: inventory_all
    p4: inventory_all
    p5: inventory_all
    p6: inventory_all
    p7: inventory_all
    p8: inventory_all
    p9: inventory_all
    p10: inventory_all
    p11: inventory_all
    p12: inventory_all
    p13: inventory_all
    p14: inventory_all
    p15: inventory_all
    p16: inventory_all
  children:
    team:
      vars:
        p3: inventory_group
        p4: inventory_group
        p5: inventory_group
        p6: inventory_group
        p7: inventory_group
        p8: inventory_group
        p9: inventory_group
        p10: inventory_group
        p11: inventory_group
        p12: inventory_group
        p13: inventory_group
        p14: inventory_group
        p15: inventory_group
        p16: inventory_group
      hosts:
        o1:
          p5: inventory_host
          p6: inventory_host
          p7: inventory_host
          p8: inventory_host
          p9: inventory_host
          p10: inventory_host
          p11: inventory_host
          p12: inventory_host
          p13: inventory_host
          p14: inventory_host
          p15: inventory_host
          p16: inventory_host
