canonical: [http://rest.localhost]
home: {{if .Redirects}}other{{else}}bench{{end}}
