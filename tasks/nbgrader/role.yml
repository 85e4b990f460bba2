name: nbgrader
version: 1.0.0
receipts: true
opt_in: true
remove: remove.yml
after: [environments]
controller: controller.py
