node: {{.Node}}
region: {{.Region}}
regions: ./regions
state: ""
listen: {http: {{.Addr}}{{if .TLS}}, https: {listen: {{.TLSAddr}}, cert_file: {{.Cert}}, key_file: {{.Cert}}}{{end}}}
admin: {listen: {{.Admin}}}
advertise: http://{{.Addr}}
origins: [http://{{.Origin}}]
catalogue: {{if .Real}}auto{{else}}none{{end}}
cache: {memory: {{.CacheMB}}MiB, memcached: [{{if .Memcached}}{{.Socket}}{{end}}]
{{- if .DiskMB}}, disk: {{.Disk}}, disk_size: {{.DiskMB}}MiB{{end}}}
gossip: {listen: "{{.Gossip}}", join: [{{.Join}}]{{if .GossipKey}}, key_file: {{.GossipKey}}{{end}}}
access_log: {{.Logs}}
{{- if .Limit}}
limits: {per_hour: 1000000000}
{{- end}}
{{- if .Balancer}}
trusted_proxies: [127.0.0.1, 10.0.0.0/8]
geo: {database: {{.GeoIP}}}
{{- end}}
