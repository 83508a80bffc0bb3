package snippet

// Languages returns all supported languages in display order.
func Languages() []Language {
	return []Language{
		// Linux limits an argument to 128 KiB, but not that of printf, which is part of the shell.
		{"curl", "curl", Shell, `‹post|printf %s «body» |
  ›curl «url» \
  -H «field»‹post| \
  -H «contentField» \
  --data-binary @-›`},

		{"wget", "wget", Shell, `wget -nv -O - --content-on-error --header=«field»‹post| \
  --header=«contentField» \
  --post-data=«body»› \
  «url»`},

		{"python", "Python", Double, `‹again|import time

›import requests

‹once|r = ›‹again|query = lambda url: ›requests.‹get|get›‹post|post›(
    ‹once|«url»›‹again|url›,‹post|
    data=«body».encode(),›
    headers={‹post|"Content-Type": «contentType», ›"Accept": «accept»},‹again|
    timeout=(5, 60),›
)
‹again|try:
    r = query(«url»)
except requests.RequestException:
    r = None
if r is None or r.status_code >= 502:
    time.sleep(25)  # wait for DNS to switch to another region
    r = query(«again»)
›if not r.ok:
    raise SystemExit(f"{r.status_code} {r.text}")
print(‹json|r.json()›‹text|r.text›)`},

		{"r", "R", Double, `library(httr)‹json|
library(jsonlite)›

‹once|r <- ›‹again|query <- function(url) ›‹get|GET›‹post|POST›(
  ‹once|«url»›‹again|url, config(connecttimeout = 5, low_speed_limit = 1, low_speed_time = 60)›,
  accept(«accept»)‹post|,
  content_type(«contentType»),
  body = «body»›
)
‹again|r <- tryCatch(query(«url»), error = function(e) NULL)
if (is.null(r) || status_code(r) >= 502) {
  Sys.sleep(25) # wait for DNS to switch to another region
  r <- query(«again»)
}
›if (http_error(r)) stop(status_code(r), " ", content(r, "text", encoding = "UTF-8"))
‹json|print(fromJSON(content(r, "text", encoding = "UTF-8")))›‹text|cat(content(r, "text", encoding = "UTF-8"))›`},

		{"perl", "Perl", Single, `use strict;
use warnings;
use HTTP::Tiny;‹json|
use JSON::PP;›

my ‹once|$r = ›‹again|$query = sub { ›HTTP::Tiny->new->‹get|get›‹post|post›(‹once|«url»›‹again|$_[0]›, {
  headers => { ‹post|'Content-Type' => «contentType», ›'Accept' => «accept» },‹post|
  content => «body»,›
})‹again| };
my $r = $query->(«url»);
if ($r->{status} >= 502) { # 599 means no response
  sleep 25; # wait for DNS to switch to another region
  $r = $query->(«again»);
}›‹once|;›
die "$r->{status} $r->{content}\n" unless $r->{success};
print ‹json|JSON::PP->new->pretty->utf8->encode(decode_json($r->{content}))›‹text|$r->{content}›;`},

		{"javascript", "JavaScript", Double,
			`const ‹once|response = await fetch(«url»›‹again|query = (url) => fetch(url›, {‹post|
  method: "POST",›
  headers: { ‹post|"Content-Type": «contentType», ›"Accept": «accept» },‹post|
  body: «body»,›
});
‹again|let response = await query(«url»).catch(() => null);
if (!response || response.status >= 502) {
  await new Promise((done) => setTimeout(done, 25000)); // wait for DNS to switch to another region
  response = await query(«again»);
}
›if (!response.ok) throw new Error(await response.text());
console.log(‹json|JSON.stringify(await response.json(), null, 2)›‹text|await response.text()›);`},

		{"go", "Go", Double, `package main

import (
	"io"
	"log"
	"net/http"
	"os"‹post|
	"strings"›‹again|
	"time"›
)

func query(url string) (*http.Response, error) {
	request, err := http.NewRequest(‹get|"GET", url, nil›‹post|"POST", url, strings.NewReader(«body»)›)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Accept", «accept»)‹post|
	request.Header.Set("Content-Type", «contentType»)›
	return http.DefaultClient.Do(request)
}

func main() {‹again|
	http.DefaultTransport.(*http.Transport).ResponseHeaderTimeout = 60 * time.Second›
	response, err := query(«url»)‹again|
	if err != nil || response.StatusCode >= 502 {
		time.Sleep(25 * time.Second) // wait for DNS to switch to another region
		response, err = query(«again»)
	}›
	if err != nil {
		log.Fatal(err)
	}
	defer response.Body.Close()
	if _, err := io.Copy(os.Stdout, response.Body); err != nil {
		log.Fatal(err)
	}
	if response.StatusCode != http.StatusOK {
		log.Fatal(response.Status)
	}
}`},

		{"java", "Java", Double, `import java.net.URI;
import java.net.http.*;

public class Ask {
  static HttpResponse<String> query(String url) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url))
        .header("Accept", «accept»)‹post|
        .header("Content-Type", «contentType»)
        .POST(HttpRequest.BodyPublishers.ofString(«body»))›‹again|
        .timeout(java.time.Duration.ofSeconds(60))›
        .build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
  }

  public static void main(String[] args) throws Exception {
    ‹once|var response = query(«url»);›‹again|HttpResponse<String> response = null;
    try {
      response = query(«url»);
    } catch (java.io.IOException e) {} // retried below
    if (response == null || response.statusCode() >= 502) {
      Thread.sleep(25000); // wait for DNS to switch to another region
      response = query(«again»);
    }›
    if (response.statusCode() != 200) throw new RuntimeException(response.body());
    System.out.println(response.body());
  }
}`},

		{"ruby", "Ruby", Single, `require 'net/http'‹json|
require 'json'›

def query(url)
  uri = URI(url)
  request = Net::HTTP::‹get|Get›‹post|Post›.new(uri, 'Accept' => «accept»‹post|, 'Content-Type' => «contentType»›)‹post|
  request.body = «body»›
  Net::HTTP.start(uri.hostname, uri.port, use_ssl: uri.scheme == 'https'‹again|, open_timeout: 5›) { |http| http.request(request) }
end

‹once|response = query(«url»)›‹again|begin
  response = query(«url»)
rescue StandardError
  response = nil
end
if response.nil? || response.code.to_i >= 502
  sleep 25 # wait for DNS to switch to another region
  response = query(«again»)
end›
abort "#{response.code} #{response.body}" unless response.is_a?(Net::HTTPSuccess)
puts ‹json|JSON.pretty_generate(JSON.parse(response.body))›‹text|response.body›`},
	}
}
