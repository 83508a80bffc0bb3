package usage

import "strings"

// program is a value of the label program.
type program uint8

const (
	otherProgram program = iota
	browser
	crawler
	curl
	wget
	aria2
	pythonRequests
	pythonURLLib
	pythonHTTPX
	pythonAIOHTTP
	rLanguage
	perl
	java
	golang
	nodeJS
	ruby
	julia
	matlab
	htslib
	igv
	postman
	mirrornet
)

var programNames = [...]string{
	otherProgram: other, browser: "browser", crawler: "crawler", curl: "curl", wget: "wget", aria2: "aria2",
	pythonRequests: "python-requests", pythonURLLib: "python-urllib", pythonHTTPX: "python-httpx",
	pythonAIOHTTP: "python-aiohttp", rLanguage: "r", perl: "perl", java: "java", golang: "go", nodeJS: "node",
	ruby: "ruby", julia: "julia", matlab: "matlab", htslib: "htslib", igv: "igv", postman: "postman",
	mirrornet: "mirrornet",
}

// programOf judges a User-Agent by its first product (RFC 9110 §10.1.5), as each program spells it by default.
func programOf(userAgent string) program {
	end := 0
	for end < len(userAgent) && userAgent[end] != '/' && userAgent[end] != ' ' {
		end++
	}
	product, rest := userAgent[:end], userAgent[end:]

	switch product {
	case "Mozilla": // Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)
		if strings.Contains(rest, "compatible;") {
			return crawler
		}
		return browser
	case "libcurl": // R's httr: libcurl/8.5.0 r-curl/5.2.1 httr/1.4.7
		if strings.Contains(rest, " r-curl/") {
			return rLanguage
		}
		return curl
	case "Python": // Python/3.13 aiohttp/3.11.0
		if strings.Contains(rest, " aiohttp/") {
			return pythonAIOHTTP
		}
		return otherProgram
	}
	return programOfProduct(product)
}

// programOfProduct knows the products that tell the program by themselves.
func programOfProduct(product string) program {
	switch product {
	case "curl":
		return curl
	case "Wget":
		return wget
	case "aria2":
		return aria2

	case "python-requests":
		return pythonRequests
	case "Python-urllib", "python-urllib3":
		return pythonURLLib
	case "python-httpx":
		return pythonHTTPX

	case "R", "RStudio", "biomaRt", "httr2", "r-curl":
		return rLanguage
	case "HTTP-Tiny", "libwww-perl":
		return perl
	case "Java", "Java-http-client", "Apache-HttpClient", "okhttp":
		return java
	case "Go-http-client":
		return golang
	case "node", "node-fetch", "undici", "axios":
		return nodeJS
	case "Ruby", "Faraday":
		return ruby
	case "HTTP.jl":
		return julia
	case "MATLAB":
		return matlab

	case "htslib":
		return htslib
	case "IGV":
		return igv
	case "PostmanRuntime":
		return postman
	}

	// Such are the checks of an operator, and a mirror whose upstream is this network.
	if strings.HasPrefix(product, "mirrornet") {
		return mirrornet
	}
	return otherProgram
}
