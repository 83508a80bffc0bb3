package fanout

import "mirrornet/pkg/internal/budget"

// SmallBody is the size up to which a body may use the last quarter of a Budget.
const SmallBody = budget.Short

// Budget is the process's memory for its clients. A [Body] reserves its buffer there.
type Budget = budget.Budget
