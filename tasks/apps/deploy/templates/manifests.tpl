{{- range $path, $_ := .Files.Glob "files/**.{yaml,yml}" }}
---
{{ $.Files.Get $path }}
{{- end }}
