package compat_test

import (
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// typeName is a type's package path and name.
type typeName struct{ path, name string }

func nameOf(t *types.Named) typeName {
	if t.Obj().Pkg() == nil {
		return typeName{name: t.Obj().Name()}
	}
	return typeName{t.Obj().Pkg().Path(), t.Obj().Name()}
}

// withMovedTypes returns a copy of p in which each moved type is declared at its released place instead of being an
// alias. apidiff compares types by package and name, so it would report every moved type as changed.
func withMovedTypes(p *types.Package, old, new map[string]*types.Package) *types.Package {
	released := map[typeName]typeName{}
	for _, path := range slices.Sorted(maps.Keys(old)) {
		for _, name := range old[path].Scope().Names() {
			if new[path] == nil || !isPublicName(old[path].Scope().Lookup(name)) {
				continue
			}
			now, ok := new[path].Scope().Lookup(name).(*types.TypeName)
			if !ok || !now.IsAlias() {
				continue
			}
			if target, ok := types.Unalias(now.Type()).(*types.Named); ok && nameOf(target).path != path {
				if _, known := released[nameOf(target)]; !known || path == p.Path() {
					released[nameOf(target)] = typeName{path, name}
				}
			}
		}
	}
	if len(released) == 0 {
		return p
	}
	c := &copier{released: released, packages: map[string]*types.Package{}, named: map[typeName]*types.Named{},
		params: map[*types.TypeParam]*types.TypeParam{}}
	return c.copyPackage(p)
}

// isPublicName reports whether o declares an exported type, or is the alias by which programs know an internal one.
func isPublicName(o types.Object) bool {
	declared, isType := o.(*types.TypeName)
	if !isType || !declared.Exported() {
		return false
	}

	target, isNamed := types.Unalias(declared.Type()).(*types.Named)
	return !declared.IsAlias() || (isNamed && strings.Contains(nameOf(target).path, "/internal/"))
}

// copier copies the types of this module, and moves some of them to other packages.
type copier struct {
	released map[typeName]typeName // maps a type's current name to its released name
	packages map[string]*types.Package
	named    map[typeName]*types.Named
	params   map[*types.TypeParam]*types.TypeParam
}

func (c *copier) copyPackage(p *types.Package) *types.Package {
	to := c.packageAt(p.Path())
	to.SetName(p.Name())
	for _, name := range p.Scope().Names() {
		switch o := p.Scope().Lookup(name).(type) {
		case *types.Const:
			to.Scope().Insert(types.NewConst(token.NoPos, to, name, c.typeOf(o.Type()), o.Val()))
		case *types.Var:
			to.Scope().Insert(types.NewVar(token.NoPos, to, name, c.typeOf(o.Type())))
		case *types.Func:
			to.Scope().Insert(types.NewFunc(token.NoPos, to, name, c.signature(o.Signature(), nil)))
		case *types.TypeName:
			t := c.typeOf(types.Unalias(o.Type()))
			if n, ok := t.(*types.Named); ok && nameOf(n) == (typeName{p.Path(), name}) {
				to.Scope().Insert(n.Obj())
				continue
			}
			alias := types.NewTypeName(token.NoPos, to, name, nil)
			types.NewAlias(alias, t)
			to.Scope().Insert(alias)
		}
	}
	to.MarkComplete()
	return to
}

func (c *copier) packageAt(path string) *types.Package {
	if c.packages[path] == nil {
		c.packages[path] = types.NewPackage(path, path[strings.LastIndex(path, "/")+1:])
	}
	return c.packages[path]
}

// typeOf copies the parts of a type that belong to this module.
func (c *copier) typeOf(t types.Type) types.Type {
	switch t := types.Unalias(t).(type) {
	case *types.Named:
		return c.namedType(t)
	case *types.TypeParam:
		if p := c.params[t]; p != nil {
			return p
		}
	case *types.Pointer:
		return types.NewPointer(c.typeOf(t.Elem()))
	case *types.Slice:
		return types.NewSlice(c.typeOf(t.Elem()))
	case *types.Array:
		return types.NewArray(c.typeOf(t.Elem()), t.Len())
	case *types.Map:
		return types.NewMap(c.typeOf(t.Key()), c.typeOf(t.Elem()))
	case *types.Chan:
		return types.NewChan(t.Dir(), c.typeOf(t.Elem()))
	case *types.Signature:
		return c.signature(t, nil)
	case *types.Struct:
		fields, tags := make([]*types.Var, t.NumFields()), make([]string, t.NumFields())
		for i := range fields {
			f := t.Field(i)
			fields[i] = types.NewField(token.NoPos, c.packageOf(f), f.Name(), c.typeOf(f.Type()), f.Embedded())
			tags[i] = t.Tag(i)
		}
		return types.NewStruct(fields, tags)
	case *types.Interface:
		if !t.IsMethodSet() {
			return t // a constraint
		}
		methods := make([]*types.Func, t.NumMethods())
		for i := range methods {
			m := t.Method(i)
			methods[i] = types.NewFunc(token.NoPos, c.packageOf(m), m.Name(), c.signature(m.Signature(), nil))
		}
		return types.NewInterfaceType(methods, nil).Complete()
	}
	return t
}

func (c *copier) packageOf(o types.Object) *types.Package {
	if o.Pkg() == nil || !strings.HasPrefix(o.Pkg().Path(), "mirrornet/") {
		return o.Pkg()
	}
	return c.packageAt(o.Pkg().Path())
}

func (c *copier) namedType(t *types.Named) types.Type {
	at := nameOf(t)
	if !strings.HasPrefix(at.path, "mirrornet/") {
		return t
	}
	if t.TypeArgs().Len() > 0 {
		args := make([]types.Type, t.TypeArgs().Len())
		for i := range args {
			args[i] = c.typeOf(t.TypeArgs().At(i))
		}
		made, err := types.Instantiate(nil, c.namedType(t.Origin()), args, false)
		if err != nil {
			panic(err)
		}
		return made
	}
	if made := c.named[at]; made != nil {
		return made
	}
	place := at
	if was, moved := c.released[at]; moved {
		place = was
	}
	home := c.packageAt(place.path)
	made := types.NewNamed(types.NewTypeName(token.NoPos, home, place.name, nil), nil, nil)
	c.named[at] = made
	made.SetTypeParams(c.typeParams(t.TypeParams()))
	made.SetUnderlying(c.typeOf(t.Underlying()).Underlying())
	for i := range t.NumMethods() {
		m := t.Method(i)
		made.AddMethod(types.NewFunc(token.NoPos, home, m.Name(), c.signature(m.Signature(), made)))
	}
	return made
}

func (c *copier) typeParams(list *types.TypeParamList) []*types.TypeParam {
	made := make([]*types.TypeParam, list.Len())
	for i := range made {
		p := list.At(i)
		made[i] = types.NewTypeParam(types.NewTypeName(token.NoPos, c.packageOf(p.Obj()), p.Obj().Name(), nil), nil)
		c.params[p] = made[i]
	}
	for i := range made {
		made[i].SetConstraint(c.typeOf(list.At(i).Constraint()))
	}
	return made
}

// signature copies a function's type. For a method, on is the receiver's type.
func (c *copier) signature(s *types.Signature, on *types.Named) *types.Signature {
	var receiver *types.Var
	ofReceiver := c.typeParams(s.RecvTypeParams())
	if on != nil {
		var t types.Type = on
		if len(ofReceiver) > 0 {
			args := make([]types.Type, len(ofReceiver))
			for i, p := range ofReceiver {
				args[i] = p
			}
			t, _ = types.Instantiate(nil, on, args, false)
		}
		if _, pointer := s.Recv().Type().(*types.Pointer); pointer {
			t = types.NewPointer(t)
		}
		receiver = types.NewVar(token.NoPos, on.Obj().Pkg(), "", t)
	}
	params := c.typeParams(s.TypeParams())
	return types.NewSignatureType(receiver, ofReceiver, params, c.tuple(s.Params()), c.tuple(s.Results()), s.Variadic())
}

func (c *copier) tuple(t *types.Tuple) *types.Tuple {
	vars := make([]*types.Var, t.Len())
	for i := range vars {
		vars[i] = types.NewVar(token.NoPos, nil, t.At(i).Name(), c.typeOf(t.At(i).Type()))
	}
	return types.NewTuple(vars...)
}
