- name: reads who the tasks work as
  fact: user
  printed: "1000\n1000\n1000\n1000\nada:x:1000:1000:Ada L,,,:/home/ada:/bin/zsh\n"
  facts:
    {
      ansible_user_id: ada,
      ansible_user_uid: 1000,
      ansible_user_gid: 1000,
      ansible_user_gecos: "Ada L,,,",
      ansible_user_dir: /home/ada,
      ansible_user_shell: /bin/zsh,
      ansible_real_user_id: 1000,
      ansible_effective_group_id: 1000,
    }
