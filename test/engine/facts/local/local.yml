- name: reads JSON, INI and what programs print
  fact: local
  printed: "== 0 site\n|{\"rack\": 7, \"tags\": [\"a\"]}\n== 0 power\n|[main]\n|Feed = B\n|# a comment\n|[spare]\n|feed: A\n== 3 broken\n|\n"
  facts:
    {
      ansible_local:
        {
          site: { rack: 7, tags: [a] },
          power: { main: { feed: B }, spare: { feed: A } },
          broken: "error: broken.fact ended with 3",
        },
    }
- name: tells which file it cannot read
  fact: local
  printed: "== 0 odd\n|neither of them\n"
  facts: { ansible_local: { odd: "error loading facts as JSON or ini: odd.fact" } }
- name: has none where there is no folder
  fact: local
  printed: ""
  facts: { ansible_local: {} }
