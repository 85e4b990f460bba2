from: m.yml.old.yml
