# `cluster-os deploy` makes a role of this folder, with the user's chart or manifests in content/.
after: [apps]
remove: remove.yml
