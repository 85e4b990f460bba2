# `cluster-os deploy` makes a role of this folder, with the user's chart or manifests in files/.
after: [apps]
remove: remove.yml
