from: m.yml
