// Package purges checks purges:
//   - No response that was fetched before a purge is served as fresh after it, by any tier, node or mirror.
//   - A soft purge keeps the copies that serve in an outage.
//   - A purge reaches only what it names: a URL, a prefix, a tag or a dataset.
package purges
