package memory

import (
	"slices"
	"sync"
)

// sizeClasses returns the allocator's size classes up to 32 KiB. They are probed because they vary between Go versions.
var sizeClasses = sync.OnceValue(func() (classes []int) {
	for n := 1; n <= 32<<10; n = classes[len(classes)-1] + 1 {
		classes = append(classes, cap(slices.Grow([]byte(nil), n)))
	}
	return classes
})

// allocated returns the heap size of a pointer-free object of n bytes.
func allocated(n int) int {
	classes := sizeClasses()
	if i, _ := slices.BinarySearch(classes, n); i < len(classes) {
		return classes[i]
	}
	const page = 8 << 10
	return (n + page - 1) / page * page
}
