from: a/one.yml
