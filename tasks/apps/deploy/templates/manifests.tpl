{{- range $path, $_ := .Files.Glob "content/**.{yaml,yml}" }}
---
{{ $.Files.Get $path }}
{{- end }}
