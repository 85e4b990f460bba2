- name: fetched
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "fetched: make the folder"
      file: { path: /srv/oracle/fetched, state: directory, mode: "0755" }
    - name: "fetched: the server"
      copy: { src: server.py, dest: /srv/oracle/fetched/server.py }
    - name: "fetched: start it"
      command: systemd-run --quiet --unit=oracle-web python3 /srv/oracle/fetched/server.py
    - name: "fetched: wait for it"
      wait_for: { port: 8099, timeout: 20 }
    - name: "fetched: a file"
      get_url: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/f }
    - name: "fetched: it again"
      get_url: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/f }
    - name: "fetched: with force"
      get_url: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/f, force: true }
    - name: "fetched: another with force"
      get_url: { url: "http://127.0.0.1:8099/json", dest: /srv/oracle/fetched/f, force: true }
    - name: "fetched: a mode"
      get_url: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/f, mode: "0600" }
    - name: "fetched: into a folder"
      get_url: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/ }
    - name: "fetched: by the server's name"
      get_url: { url: "http://127.0.0.1:8099/named", dest: /srv/oracle/fetched/ }
    - name: "fetched: a checksum"
      get_url: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/s, checksum: "sha256:87428fc522803d31065e7bce3cf03fe475096631e5e07bbd7a0fde60c4cf25c7" }
    - name: "fetched: the checksum again"
      get_url: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/s, checksum: "sha256:87428fc522803d31065e7bce3cf03fe475096631e5e07bbd7a0fde60c4cf25c7" }
    - name: "fetched: a list of checksums"
      get_url: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/s2, checksum: "sha256:http://127.0.0.1:8099/SUMS" }
    - name: "fetched: a wrong checksum"
      get_url: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/s3, checksum: "sha1:00" }
    - name: "fetched: after the wrong checksum"
      stat: { path: /srv/oracle/fetched/s3 }
    - name: "fetched: a redirect"
      get_url: { url: "http://127.0.0.1:8099/moved", dest: /srv/oracle/fetched/m }
    - name: "fetched: a password"
      get_url: { url: "http://127.0.0.1:8099/locked", dest: /srv/oracle/fetched/p, url_username: u, url_password: sesame }
    - name: "fetched: no password"
      get_url: { url: "http://127.0.0.1:8099/locked", dest: /srv/oracle/fetched/q }
    - name: "fetched: nothing there"
      get_url: { url: "http://127.0.0.1:8099/none", dest: /srv/oracle/fetched/n }
    - name: "fetched: no server"
      get_url: { url: "http://127.0.0.1:9/x", dest: /srv/oracle/fetched/x }
    - name: "fetched: no folder"
      get_url: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/none/x }
    - name: "fetched: a backup"
      get_url: { url: "http://127.0.0.1:8099/json", dest: /srv/oracle/fetched/s, force: true, backup: true }
    - name: "fetched: ask"
      uri: { url: "http://127.0.0.1:8099/a" }
    - name: "fetched: ask for the content"
      uri: { url: "http://127.0.0.1:8099/a", return_content: true }
    - name: "fetched: ask for json"
      uri: { url: "http://127.0.0.1:8099/json" }
    - name: "fetched: ask for json and content"
      uri: { url: "http://127.0.0.1:8099/json", return_content: true }
    - name: "fetched: ask for bad json"
      uri: { url: "http://127.0.0.1:8099/bad", return_content: true }
    - name: "fetched: a status"
      uri: { url: "http://127.0.0.1:8099/none" }
    - name: "fetched: a wanted status"
      uri: { url: "http://127.0.0.1:8099/none", status_code: [200, 404], return_content: true }
    - name: "fetched: a status with content"
      uri: { url: "http://127.0.0.1:8099/none", return_content: true }
    - name: "fetched: ask nobody"
      uri: { url: "http://127.0.0.1:9/x" }
    - name: "fetched: post"
      uri: { url: "http://127.0.0.1:8099/echo", method: POST, body: hello, return_content: true }
    - name: "fetched: post json"
      uri: { url: "http://127.0.0.1:8099/echo", method: POST, body_format: json, body: { a: 1, b: [x, "ü"] }, return_content: true }
    - name: "fetched: post a form"
      uri: { url: "http://127.0.0.1:8099/echo", method: POST, body_format: form-urlencoded, body: { a: x y, b: [1, 2] }, return_content: true }
    - name: "fetched: put"
      uri: { url: "http://127.0.0.1:8099/echo", method: PUT, body: x, headers: { Content-Type: text/own }, return_content: true }
    - name: "fetched: delete"
      uri: { url: "http://127.0.0.1:8099/echo", method: DELETE, return_content: true }
    - name: "fetched: head"
      uri: { url: "http://127.0.0.1:8099/a", method: HEAD }
    - name: "fetched: ask and follow"
      uri: { url: "http://127.0.0.1:8099/moved", return_content: true }
    - name: "fetched: do not follow"
      uri: { url: "http://127.0.0.1:8099/moved", follow_redirects: none, status_code: 302 }
    - name: "fetched: post and do not follow"
      uri: { url: "http://127.0.0.1:8099/moved", method: POST, body: x, status_code: 302 }
    - name: "fetched: follow all"
      uri: { url: "http://127.0.0.1:8099/moved", method: POST, body: x, follow_redirects: all, return_content: true }
    - name: "fetched: ask with a password"
      uri: { url: "http://127.0.0.1:8099/locked", user: u, password: sesame }
    - name: "fetched: ask with a forced password"
      uri: { url: "http://127.0.0.1:8099/locked", user: u, password: sesame, force_basic_auth: true }
    - name: "fetched: ask with a wrong one"
      uri: { url: "http://127.0.0.1:8099/locked", user: u, password: wrong }
    - name: "fetched: keep the answer"
      uri: { url: "http://127.0.0.1:8099/a", dest: /srv/oracle/fetched/kept }
    - name: "fetched: keep it in a folder"
      uri: { url: "http://127.0.0.1:8099/json", dest: /srv/oracle/fetched }
    - name: "fetched: not with creates"
      uri: { url: "http://127.0.0.1:8099/a", creates: /etc }
    - name: "fetched: not with removes"
      uri: { url: "http://127.0.0.1:8099/a", removes: /none }
    - name: "fetched: kept files"
      shell: cd /srv/oracle/fetched && md5sum f a given.txt s s2 m p kept json
