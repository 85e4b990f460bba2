name: tools
version: 1.0.0
receipts: true
selftest: {rows: [compilers]}
remove: remove.yml
users: true
controller: run

built_in: {order: 6}
