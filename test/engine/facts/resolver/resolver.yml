- name: reads servers, folders and options
  fact: resolver
  printed: "# made by hand\nnameserver 192.0.2.1\nnameserver 2001:db8::1\nsearch example.org example.net\ndomain example.org\noptions ndots:2 rotate\n"
  facts:
    {
      ansible_dns:
        {
          nameservers: [192.0.2.1, "2001:db8::1"],
          search: [example.org, example.net],
          domain: example.org,
          options: { ndots: "2", rotate: true },
        },
    }
