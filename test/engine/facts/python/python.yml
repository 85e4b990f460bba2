- name: reads the version
  fact: python
  printed: "/usr/bin/python3 cpython True 3 13 5 final 0\n"
  facts:
    {
      ansible_python_version: 3.13.5,
      ansible_python:
        {
          executable: /usr/bin/python3,
          type: cpython,
          has_sslcontext: true,
          version: { major: 3, minor: 13, micro: 5, releaselevel: final, serial: 0 },
          version_info: [3, 13, 5, final, 0],
        },
    }
- name: gives nothing without Python
  fact: python
  printed: "\n"
  facts: {}
  lacks: [ansible_python, ansible_python_version]
