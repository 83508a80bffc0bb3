# R reads this file instead of the user's profile, so it runs that first.
local({
  named <- USERS_PROFILE
  candidates <- if (nzchar(named)) named else c(".Rprofile", "~/.Rprofile")
  found <- candidates[file.exists(candidates)]

  # A profile may run the file that the variable names, which must not be this one again.
  ours <- Sys.getenv("R_PROFILE_USER")
  if (nzchar(named)) Sys.setenv(R_PROFILE_USER = named) else Sys.unsetenv("R_PROFILE_USER")
  if (length(found) > 0) source(found[[1]], print.eval = TRUE)
  Sys.setenv(R_PROFILE_USER = ours)
})

# .Renviron or the profile may have named a cache that other servers have filled.
Sys.setenv(BIOMART_CACHE = RUNS_CACHE)

# httr ignores CURL_CA_BUNDLE if the package curl is older than 5.2.
local({
  trust <- function(...) {
    bundle <- Sys.getenv("CURL_CA_BUNDLE")

    own <- getOption("httr_config")$options$cainfo
    if (!is.null(own) && own != bundle && file.exists(own)) {
      both <- tempfile(fileext = ".pem")
      writeLines(c(readLines(own, warn = FALSE), readLines(bundle)), both)
      bundle <- both
    }

    if (nzchar(bundle)) httr::set_config(httr::config(cainfo = bundle))
  }

  if (isNamespaceLoaded("httr")) trust() else setHook(packageEvent("httr", "onLoad"), trust)
})

# Since version 2.69.5, biomaRt takes the host of `version = 116` from a table of its own. That is also its default host,
# which may get data of another release. The archive's other name never does.
local({
  pin <- function(...) {
    package <- asNamespace("biomaRt")
    if (!exists("ensembl_versions", package, inherits = FALSE)) return(invisible())

    versions <- package$ensembl_versions
    versions$url <- sub(DEFAULT_HOST, PINNED_HOST, versions$url, fixed = TRUE)

    unlockBinding("ensembl_versions", package)
    assign("ensembl_versions", versions, package)
    lockBinding("ensembl_versions", package)
  }

  if (isNamespaceLoaded("biomaRt")) pin() else setHook(packageEvent("biomaRt", "onLoad"), pin)
})
