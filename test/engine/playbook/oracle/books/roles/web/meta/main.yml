dependencies: [{ role: base, vars: { origin: web } }]
