vcl 4.1;

backend origin {
  .host = "{{.OriginHost}}";
  .port = "{{.OriginPort}}";
  .max_connections = 256;
}

# By default, a request with a cookie bypasses the cache.
sub vcl_recv {
  unset req.http.Cookie;
}
{{- if .Stale}}

# By default, a response that is already stale is not stored.
sub vcl_backend_response {
  return (deliver);
}
{{- end}}
