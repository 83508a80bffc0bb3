package apispec

// Elements declares that the elements of a safe batch are independent of each other. An edge may then build the JSON
// response from the responses of a GET endpoint. It ignores a declaration that it does not understand.
type Elements struct {
	Get   string `json:"get"`   // ID of the GET endpoint for one element
	Param string `json:"param"` // its path parameter that names the element
	Join  Join   `json:"join"`
	// NameField, with [JoinObject], is the field of a result that names its member. The default name is the element.
	NameField string `json:"name_field,omitempty"`
	// Null, with [JoinObject], maps an element without a result to null. Otherwise it is omitted.
	Null bool `json:"null,omitempty"`
	// Empty is the response if all elements are omitted. "" means that the origin responds with an error.
	Empty string `json:"empty,omitempty"`
	// AnyOption means that the body may set every query parameter. Otherwise it may set those in [Body.Fields].
	AnyOption bool `json:"any_option,omitempty"`
	// Limit is the length of the longest batch that the origin accepts. The origin fills it in.
	Limit int `json:"limit,omitempty"`
}

// Join is the rule that combines the results of a batch's elements.
type Join string

const (
	// JoinObject makes an object with one member for each distinct name, sorted bytewise.
	JoinObject Join = "object"
	// JoinList makes an array in the order of the batch, including duplicates. A result that is an array
	// contributes its members.
	JoinList Join = "list"
)
