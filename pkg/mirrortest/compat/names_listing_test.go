package compat_test

import (
	"crypto/sha256"
	"fmt"
	"go/types"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// goNames lists what a program can use of the public packages.
//
// A type has one name in the lines, wherever it is declared. Its other names lead to that one, so a released line
// still matches after its type has moved behind an alias.
type goNames struct {
	module  string
	lines   listing
	implied listing           // weaker forms of the lines, which a release may have listed
	aliases map[string]string // from another name of a type to the one in the lines
	reached []*types.Named    // the module's types that the lines mention
}

func listNames(module string, public []*types.Package) *goNames {
	n := &goNames{module: module, lines: listing{}, implied: listing{}, aliases: map[string]string{}}

	var objects []types.Object
	for _, p := range public {
		n.lines.add("%s package %s", strings.TrimPrefix(p.Path(), module+"/"), p.Name())
		for _, name := range p.Scope().Names() {
			if o := p.Scope().Lookup(name); o.Exported() {
				objects = append(objects, o)
				n.nameHiddenType(o)
			}
		}
	}

	for _, o := range objects {
		n.addObject(o)
	}
	for i := 0; i < len(n.reached); i++ { // a type may reach further ones
		n.addType(n.reached[i])
	}
	for _, t := range n.reached {
		n.addImplementations(t)
	}

	for line := range n.lines {
		n.implied[n.resolve(line)] = true
	}
	return n
}

var qualifiedName = regexp.MustCompile(`\w[\w./-]*\.\w+`)

// resolve replaces the aliases in a line.
func (n *goNames) resolve(line string) string {
	return qualifiedName.ReplaceAllStringFunc(line, n.resolveName)
}

func (n *goNames) resolveName(name string) string {
	if target, isAlias := n.aliases[name]; isAlias {
		return target
	}
	return name
}

func (n *goNames) has(line string) bool { return n.lines[line] || n.implied[n.resolve(line)] }

func isInternal(path string) bool { return strings.Contains(path+"/", "/internal/") }

// nameOf omits the folders of an internal package, which may move.
func (n *goNames) nameOf(o types.Object) string {
	switch {
	case o.Pkg() == nil:
		return o.Name()
	case isInternal(o.Pkg().Path()):
		return "internal/" + o.Pkg().Name() + "." + o.Name()
	}
	return strings.TrimPrefix(o.Pkg().Path(), n.module+"/") + "." + o.Name()
}

// aliased returns the type that an alias stands for. For a generic alias, that is the generic type.
func aliased(alias *types.Alias) types.Type {
	if named, ok := types.Unalias(alias).(*types.Named); ok && alias.TypeParams().Len() > 0 {
		return named.Origin()
	}
	return types.Unalias(alias)
}

// nameHiddenType gives a type that programs cannot import the name of its first public alias.
func (n *goNames) nameHiddenType(o types.Object) {
	alias, ok := o.Type().(*types.Alias)
	if !ok || alias.Obj() != o {
		return
	}
	target, ok := aliased(alias).(*types.Named)
	if !ok || !n.owns(target) || target != target.Origin() {
		return
	}

	name := n.nameOf(target.Obj())
	isHidden := !target.Obj().Exported() || isInternal(target.Obj().Pkg().Path())
	if isHidden && n.aliases[name] == "" {
		n.aliases[name] = n.nameOf(o)
	}
}

func (n *goNames) owns(t *types.Named) bool {
	return t.Obj().Pkg() != nil && strings.HasPrefix(t.Obj().Pkg().Path(), n.module+"/")
}

func (n *goNames) addObject(o types.Object) {
	name := n.nameOf(o)

	switch o := o.(type) {
	case *types.Const:
		value := o.Val().ExactString()
		if len(value) > 100 {
			value = fmt.Sprintf("%.40s… with SHA-256 %.8x", value, sha256.Sum256([]byte(value)))
		}
		n.lines.add("%s const %s = %s", name, n.text(o.Type()), value)
	case *types.Var:
		n.lines.add("%s var %s", name, n.text(o.Type()))
		n.implied.add("%s %s", name, n.text(o.Type())) // a function may become a variable
	case *types.Func:
		n.lines.add("%s %s", name, n.text(o.Type()))
	case *types.TypeName:
		t := o.Type()
		if alias, ok := t.(*types.Alias); ok {
			t = aliased(alias)
		}
		if target := n.text(t); target != name {
			n.aliases[name] = target
			n.lines.add("%s = %s", name, target)
		}
	}
}

func (n *goNames) addType(t *types.Named) {
	name := n.text(t)
	declaration := name + " type" + n.typeParameters(t.TypeParams())

	switch underlying := t.Underlying().(type) {
	case *types.Struct:
		n.lines.add("%s struct", declaration)
		n.addFields(t, underlying, nil)
		if types.Comparable(t) {
			n.lines.add("%s is comparable", name)
		}
	case *types.Interface:
		n.lines.add("%s interface", declaration)
		if !isSealed(underlying) { // programs implement it, so it cannot get another method
			n.lines.add("%s is exactly %s", name, n.text(underlying))
		}
	default:
		n.lines.add("%s %s", declaration, n.text(underlying))
	}

	ofValue := types.NewMethodSet(t)
	for m := range ofValue.Methods() {
		if m.Obj().Exported() {
			n.lines.add("%s method %s %s", name, m.Obj().Name(), n.text(m.Type()))
			n.implied.add("%s pointer method %s %s", name, m.Obj().Name(), n.text(m.Type()))
		}
	}
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		if m.Obj().Exported() && ofValue.Lookup(nil, m.Obj().Name()) == nil {
			n.lines.add("%s pointer method %s %s", name, m.Obj().Name(), n.text(m.Type()))
		}
	}
}

// addFields lists the fields of s that a program can select from t. outer has the structs that embed s.
func (n *goNames) addFields(t *types.Named, s *types.Struct, outer []*types.Struct) {
	kind := "field"
	if len(outer) > 0 {
		kind = "promoted field" // which no literal can set
	}

	for i := range s.NumFields() {
		f := s.Field(i)
		if selected, _, _ := types.LookupFieldOrMethod(t, true, nil, f.Name()); f.Exported() && selected == f {
			n.lines.add("%s %s %s %s", n.text(t), kind, f.Name(), n.text(f.Type()))
			n.implied.add("%s promoted field %s %s", n.text(t), f.Name(), n.text(f.Type()))

			if key, _, _ := strings.Cut(reflect.StructTag(s.Tag(i)).Get("json"), ","); key != "" && key != "-" {
				n.lines.add("%s json %s", n.text(t), key)
			}
		}

		inner := f.Type().Underlying()
		if pointer, ok := inner.(*types.Pointer); ok {
			inner = pointer.Elem().Underlying()
		}
		if embedded, ok := inner.(*types.Struct); ok && f.Embedded() && !slices.Contains(outer, embedded) {
			n.addFields(t, embedded, append(outer, s))
		}
	}
}

// isSealed reports whether an interface has an unexported method.
func isSealed(i *types.Interface) bool {
	return slices.ContainsFunc(slices.Collect(i.Methods()), func(m *types.Func) bool { return !m.Exported() })
}

// addImplementations lists the types of a sealed interface. For other interfaces, the listed methods decide.
func (n *goNames) addImplementations(of *types.Named) {
	sealed, ok := of.Underlying().(*types.Interface)
	if !ok || !isSealed(sealed) {
		return
	}

	for _, named := range n.reached {
		for _, t := range []types.Type{named, types.NewPointer(named)} {
			if named != of && types.Implements(t, sealed) {
				n.lines.add("%s is implemented by %s", n.text(of), n.text(t))
			}
		}
	}
}

// text writes a type without aliases, and without the names of parameters.
func (n *goNames) text(t types.Type) string {
	switch t := t.(type) {
	case *types.Alias:
		target := n.text(types.Unalias(t))
		if t.TypeArgs().Len() == 0 { // a library's type can move behind an alias too
			n.aliases[n.nameOf(t.Obj())] = target
		}
		return target
	case *types.Named:
		if n.owns(t) && !slices.Contains(n.reached, t.Origin()) {
			n.reached = append(n.reached, t.Origin())
		}
		return n.resolveName(n.nameOf(t.Obj())) + enclose("[%s]", slices.Collect(t.TypeArgs().Types()), n.text)
	case *types.Basic:
		return types.Typ[t.Kind()].String() // byte is uint8
	case *types.TypeParam:
		return fmt.Sprint("$", t.Index())
	case *types.Pointer:
		return "*" + n.text(t.Elem())
	case *types.Slice:
		return "[]" + n.text(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), n.text(t.Elem()))
	case *types.Map:
		return fmt.Sprintf("map[%s]%s", n.text(t.Key()), n.text(t.Elem()))
	case *types.Chan:
		words := [...]string{types.SendRecv: "chan ", types.SendOnly: "chan<- ", types.RecvOnly: "<-chan "}
		return words[t.Dir()] + n.text(t.Elem())
	case *types.Signature:
		return n.signature(t)
	case *types.Struct:
		field := func(f *types.Var) string { return f.Name() + " " + n.text(f.Type()) }
		return "struct{" + enclose("%s", slices.Collect(t.Fields()), field) + "}"
	case *types.Interface:
		if t.IsMethodSet() {
			method := func(m *types.Func) string { return m.Name() + " " + n.text(m.Type()) }
			return "interface{" + enclose("%s", slices.Collect(t.Methods()), method) + "}"
		}
	}
	return strings.ReplaceAll(t.String(), n.module+"/", "") // a constraint
}

func (n *goNames) signature(s *types.Signature) string {
	typeOf := func(v *types.Var) string { return n.text(v.Type()) }

	parameters := enclose("%s", slices.Collect(s.Params().Variables()), typeOf)
	if s.Variadic() {
		parameters += "..."
	}
	results := enclose(" (%s)", slices.Collect(s.Results().Variables()), typeOf)

	return "func" + n.typeParameters(s.TypeParams()) + "(" + parameters + ")" + results
}

func (n *goNames) typeParameters(list *types.TypeParamList) string {
	constraint := func(p *types.TypeParam) string { return n.text(p.Constraint()) }
	return enclose("[%s]", slices.Collect(list.TypeParams()), constraint)
}

// enclose joins the texts of items, and puts them into a format. It returns "" if there are none.
func enclose[T any](format string, items []T, text func(T) string) string {
	if len(items) == 0 {
		return ""
	}

	var texts []string
	for _, item := range items {
		texts = append(texts, text(item))
	}
	return fmt.Sprintf(format, strings.Join(texts, ", "))
}
