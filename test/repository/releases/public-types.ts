import { readFileSync } from 'node:fs';
import path from 'node:path';
import ts from 'typescript';
import { must } from '../../../pkg/base/assert.ts';
import { ShapeReader } from './shape-reader.ts';
import type { PublicTypes, Shape } from './shapes.ts';

export interface TypeSources {
  /** The source file of each module that programs import. */
  readonly modules: Readonly<Record<string, string>>;
  /** For each JSON output, the file and the top-level declaration whose first `JSON.stringify` prints it. */
  readonly json: Readonly<Record<string, readonly [file: string, declaration: string]>>;
}

/** Update a row when its code moves, and add one for a new output. */
const jsonOutputs: TypeSources['json'] = {
  'coxswain list -o json': ['cmd/cli/inspection.ts', 'list'],
  'coxswain version -o json': ['cmd/cli/installation.ts', 'version'],
  'coxswain doctor -o json': ['cmd/cli/installation.ts', 'doctor'],
  'coxswain control-plane -o json': ['cmd/control-plane/main.ts', 'run'],
  'coxswain diagnose -o json': ['pkg/diagnosis/client/findings.ts', 'diagnosisJson'],
  'coxswain what-if -o json': ['pkg/what-if/outcome/outcome.ts', 'outcomeJson'],
  'coxswain check-operator -o json': ['pkg/check-operator/report/format.ts', 'formats'],
};

export function typeSources(root: string): TypeSources {
  const { exports } = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8')) as {
    readonly exports: Readonly<Record<string, { readonly types?: string }>>;
  };
  const modules = Object.entries(exports).flatMap(([name, { types }]) =>
    types === undefined ? [] : [[`coxswain${name.slice(1)}`, types.replace(/^\.\/dist\/types\/(.*)\.d\.ts$/, '$1.ts')]],
  );
  // At run time, `coxswain/testing` is a loader that repeats the names of the library's values.
  const loader = ['coxswain/testing.cjs', 'pkg/embedded/compiled/entry.ts'];
  return { modules: Object.fromEntries([...modules, loader]) as TypeSources['modules'], json: jsonOutputs };
}

function find<Found extends ts.Node>(node: ts.Node, isWanted: (node: ts.Node) => node is Found): Found | undefined {
  return isWanted(node) ? node : ts.forEachChild(node, (child) => find(child, isWanted));
}

const isStringify = (node: ts.Node): node is ts.CallExpression =>
  ts.isCallExpression(node) && node.expression.getText() === 'JSON.stringify';

function printedExpression(file: ts.SourceFile | undefined, name: string): ts.Expression | undefined {
  const declaration = file?.statements
    .flatMap((node): readonly ts.Node[] => (ts.isVariableStatement(node) ? node.declarationList.declarations : [node]))
    .find(
      (node) => (ts.isFunctionDeclaration(node) || ts.isVariableDeclaration(node)) && node.name?.getText() === name,
    );
  return declaration && find(declaration, isStringify)?.arguments[0];
}

function createProgram(root: string, files: readonly string[]): ts.Program {
  const config: unknown = ts.readConfigFile(path.join(root, 'tsconfig.json'), (file) => ts.sys.readFile(file)).config;
  const { options } = ts.convertCompilerOptionsFromJson((config as { compilerOptions: unknown }).compilerOptions, root);
  const host = { ...ts.createCompilerHost(options), jsDocParsingMode: ts.JSDocParsingMode.ParseNone };
  return ts.createProgram(
    files.map((file) => path.join(root, file)),
    { ...options, types: options.types?.filter((name) => name !== 'jest') ?? [] },
    host,
  );
}

/** Reads the types of the exports and of the JSON outputs from the sources. */
export function readPublicTypes(root: string, sources: TypeSources): PublicTypes {
  const jsonFiles = Object.values(sources.json).map(([file]) => file);
  const program = createProgram(root, [...Object.values(sources.modules), ...jsonFiles]);
  const checker = program.getTypeChecker();
  const reader = new ShapeReader(checker);
  const values: Record<string, Shape> = {};
  const types: Record<string, Shape> = {};
  const json: Record<string, Shape> = {};

  for (const [module, file] of Object.entries(sources.modules)) {
    const source = must(program.getSourceFile(path.join(root, file)), `${file} exists`);
    for (const exported of checker.getExportsOfModule(must(checker.getSymbolAtLocation(source), `${file} exports`))) {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      const name = `${module} ${exported.name}`;
      const isTypeOnly = exported.declarations?.some(ts.isTypeOnlyImportOrExportDeclaration) === true;
      if (symbol.flags & ts.SymbolFlags.Value && !isTypeOnly)
        values[name] = reader.shapeOf(checker.getTypeOfSymbol(symbol));
      if (symbol.flags & ts.SymbolFlags.Type) types[name] = reader.shapeOf(checker.getDeclaredTypeOfSymbol(symbol));
    }
  }
  for (const [command, [file, declaration]] of Object.entries(sources.json)) {
    const printed = printedExpression(program.getSourceFile(path.join(root, file)), declaration);
    if (printed === undefined)
      throw new Error(`${command}: ${declaration} in ${file} calls no JSON.stringify; update ${__filename}`);
    json[command] = reader.shapeOf(checker.getTypeAtLocation(printed));
  }
  return { values, types, json, named: reader.named };
}
