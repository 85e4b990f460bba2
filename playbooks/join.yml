# The two plays of `cluster-os join`, which runs them one at a time and supplies the variables.
- name: Inspect the machines
  hosts: all
  gather_facts: false
  tasks:
    - &account
      name: Find the login account
      command: id -u
      register: join_uid
      changed_when: false

    - name: Read the system and the identity
      become: &become "{{ join_uid.stdout != '0' }}"
      shell: |
        if command -v apt-get >/dev/null && [ -d /run/systemd/system ]; then
          echo "architecture $(dpkg --print-architecture)"
        fi
        case $(dpkg-query -W -f '${Status}' cluster-os 2>/dev/null) in *'ok installed') echo "installed yes" ;; esac
        if command -v cluster-os >/dev/null; then cluster-os id || true; fi
        # A leader has the mesh address of its service on lo.
        echo "address $(ip -o -4 address show scope global | awk -F '[ /]+' '$2 != "cos0" && $2 != "lo" { print $4; exit }')"
      register: join_system
      changed_when: false

    - name: Report them
      set_stats:
        per_host: true
        data:
          system: "{{ join_system.stdout }}"
          host: "{{ ansible_ssh_host | default(ansible_host) | default(inventory_hostname) }}"
          user: "{{ ansible_ssh_user | default(ansible_user) | default('') }}"
          port: "{{ ansible_ssh_port | default(ansible_port) | default('') | string }}"
          key: "{{ ansible_ssh_private_key_file | default(ansible_private_key_file) | default('') }}"
          options: "{{ ansible_ssh_common_args | default('') }} {{ ansible_ssh_extra_args | default('') }}"

- name: Join the cluster
  hosts: all
  gather_facts: false
  vars:
    join_own: "{{ join_hosts[inventory_hostname] }}"
    join_deb: /var/cache/cluster-os-join.deb
  tasks:
    - *account

    - become: *become
      block:
        - name: Copy the package
          copy: { src: "{{ join_own.package }}", dest: "{{ join_deb }}", mode: "0644" }
          when: join_own.package is defined

        - name: Install the package
          when: join_own.package is defined
          changed_when: true
          shell: |
            export DEBIAN_FRONTEND=noninteractive
            trap 'rm -f {{ join_deb }}' EXIT
            # An interrupted join leaves the work of dpkg unfinished, and apt then refuses to run.
            dpkg --force-confold --configure -a || true
            # A new machine may have no package lists yet.
            if ! apt-get -s --no-install-recommends install {{ join_deb }} >/dev/null 2>&1 || ! command -v wg; then
              apt-get -q update
            fi
            apt-get -qy -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold --no-remove install {{ join_deb }}

        - name: Copy the seed
          copy: { src: "{{ join_seed }}", dest: /etc/cluster-os/seed.yml, mode: "0600" }
          diff: false
          when: join_own.is_new

        - name: Start the agent
          systemd: { name: cluster-os, state: started }

        - name: Wait for the node's identity
          command: cluster-os id
          register: join_id
          until: join_id.rc == 0 and join_cluster in join_id.stdout
          retries: 120
          delay: 1
          changed_when: false

        - name: Report it
          set_stats: { per_host: true, data: { system: "{{ join_id.stdout }}" } }
