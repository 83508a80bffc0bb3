package assembly

// Normalize is exported for the tests.
var Normalize = normalize
