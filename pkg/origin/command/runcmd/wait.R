# A response may wait for a download. biomaRt gives up after 10 seconds, and the package curl after 10 minutes of
# silence. httr and httr2 send through that package, so its functions lift these limits for Ensembl's names.
local({
  lift <- function(url, handle) {
    ours <- "^(https?://)?(?!ftp\\.)([a-z0-9-]+\\.)*ensembl\\.org\\.?(:[0-9]+)?([/?]|$)"
    if (isTRUE(grepl(ours, url, ignore.case = TRUE, perl = TRUE))) {
      curl::handle_setopt(handle, timeout_ms = 0, low_speed_time = 0)
    }
  }

  extend <- function(...) {
    package <- asNamespace("curl")

    for (name in c("curl", "curl_download", "curl_fetch_disk", "curl_fetch_memory")) {
      send <- package[[name]]
      if (!is.function(send) || !all(c("url", "handle") %in% names(formals(send)))) next

      body(send) <- bquote({
        .(lift)(url, handle)
        .(body(send))
      })
      unlockBinding(name, package)
      assign(name, send, envir = package)
      lockBinding(name, package)
    }
  }

  if (isNamespaceLoaded("curl")) extend() else setHook(packageEvent("curl", "onLoad"), extend)
})
