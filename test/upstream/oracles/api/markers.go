package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"coxswain.test/oracles/oracle"
)

// Markers are the comments such as "+listType=map", which reflection does not see.
type Markers map[string][]string

func (markers Markers) has(name string) bool { return markers[name] != nil }

func (markers Markers) first(names ...string) string {
	for _, name := range names {
		if markers.has(name) {
			return markers[name][0]
		}
	}
	return ""
}

type sourcePackage struct {
	// By "Type." and "Type.Field".
	markers map[string]Markers
	// The values of the string constants, by the name of their type.
	constants map[string][]string
}

var (
	directories map[string]string
	packages    = map[string]*sourcePackage{}
)

// markersOf returns those of a field, or of the type itself if the field is "".
func markersOf(named reflect.Type, field string) Markers {
	return readPackage(named.PkgPath()).markers[named.Name()+"."+field]
}

func constantsOf(named reflect.Type) []string {
	return slices.Compact(slices.Sorted(slices.Values(readPackage(named.PkgPath()).constants[named.Name()])))
}

func directoryOf(importPath string) string {
	if directories == nil {
		directories = map[string]string{}
		listing := oracle.Must(exec.Command("go", "list", "-deps", "-f", "{{.ImportPath}} {{.Dir}}", ".").Output())
		for line := range strings.Lines(string(listing)) {
			path, directory, _ := strings.Cut(strings.TrimSpace(line), " ")
			directories[path] = directory
		}
	}
	return directories[importPath]
}

func readPackage(importPath string) *sourcePackage {
	if packages[importPath] != nil {
		return packages[importPath]
	}
	source := &sourcePackage{map[string]Markers{}, map[string][]string{}}
	packages[importPath] = source
	for _, path := range oracle.Must(filepath.Glob(filepath.Join(directoryOf(importPath), "*.go"))) {
		if name := filepath.Base(path); !strings.Contains(name, "generated") && !strings.HasSuffix(name, "_test.go") {
			source.addFile(oracle.Must(parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)))
		}
	}
	return source
}

func (source *sourcePackage) addFile(file *ast.File) {
	previousEnd := token.NoPos
	for _, declaration := range file.Decls {
		// The markers of a type may be in a separate comment above its documentation.
		comments := slices.DeleteFunc(slices.Clone(file.Comments), func(comment *ast.CommentGroup) bool {
			return comment.Pos() < previousEnd || comment.Pos() > declaration.Pos()
		})
		previousEnd = declaration.End()
		group, isGroup := declaration.(*ast.GenDecl)
		if !isGroup {
			continue
		}
		for _, spec := range group.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				source.addType(spec, comments)
			case *ast.ValueSpec:
				source.addConstant(spec)
			}
		}
	}
}

func (source *sourcePackage) addType(spec *ast.TypeSpec, comments []*ast.CommentGroup) {
	source.markers[spec.Name.Name+"."] = parseMarkers(comments...)
	structType, isStruct := spec.Type.(*ast.StructType)
	if !isStruct {
		return
	}
	for _, field := range structType.Fields.List {
		source.markers[spec.Name.Name+"."+fieldName(field)] = parseMarkers(field.Doc)
	}
}

func fieldName(field *ast.Field) string {
	if len(field.Names) > 0 {
		return field.Names[0].Name
	}
	switch embedded := field.Type.(type) {
	case *ast.SelectorExpr:
		return embedded.Sel.Name
	case *ast.Ident:
		return embedded.Name
	}
	return "*"
}

func (source *sourcePackage) addConstant(spec *ast.ValueSpec) {
	named, hasType := spec.Type.(*ast.Ident)
	if !hasType || len(spec.Values) != 1 {
		return
	}
	if literal, isLiteral := spec.Values[0].(*ast.BasicLit); isLiteral && literal.Kind == token.STRING {
		source.constants[named.Name] = append(source.constants[named.Name], oracle.Must(strconv.Unquote(literal.Value)))
	}
}

func parseMarkers(comments ...*ast.CommentGroup) Markers {
	markers := Markers{}
	for _, comment := range comments {
		for line := range strings.Lines(comment.Text()) {
			if marker, isMarker := strings.CutPrefix(strings.TrimSpace(line), "+"); isMarker {
				name, value, _ := strings.Cut(marker, "=")
				markers[name] = append(markers[name], value)
			}
		}
	}
	return markers
}
