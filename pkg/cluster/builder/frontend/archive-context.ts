/**
 * A Dockerfile in an archive cannot be adapted on its way to BuildKit, because steps would then copy the adapted file.
 * Such a build is sent to Coxswain's frontend, which passes the context and the Dockerfile on as separate inputs.
 */
import { must } from '../../../base/assert.ts';
import { digestOf } from '../../images/oci/oci.ts';
import { adaptDockerfile, frontendImage } from '../dockerfile/adapt-dockerfile.ts';
import { decodeFrontendMessage, encodeFrontendMessage, type FrontendMessage, type FrontendResult } from './messages.ts';

export type CompileRequest = Pick<FrontendMessage<'SolveRequest'>, 'options' | 'inputs'>;

/** Bytes are in Base64. The definition is the graph of the directory that has the file. */
interface DockerfileSource {
  readonly filename: string;
  readonly data?: string;
  readonly definition: { readonly def: readonly string[] };
}

/** This build argument takes precedence over a `# syntax=` line. */
export const syntaxArgument = 'BUILDKIT_SYNTAX';
const syntaxOption = `build-arg:${syntaxArgument}`;

/** An upload has a URL too. With `dockerfilekey`, the Dockerfile comes from a directory of the client. */
export function isDockerfileInArchive(options: CompileRequest['options']): boolean {
  return /^https?:\/\//.test(options['context'] ?? '') && options['dockerfilekey'] === undefined;
}

/** Edits the request with which a client calls the built-in frontend. */
export function withFrontendForArchive(message: Buffer): Buffer {
  const { frontend, options } = decodeFrontendMessage('SolveRequest', message);
  if (frontend !== 'dockerfile.v0' || !isDockerfileInArchive(options) || options[syntaxOption] !== undefined) {
    return message;
  }
  // Concatenated messages are merged, which keeps the fields that messages.ts does not declare.
  return Buffer.concat([
    message,
    encodeFrontendMessage('SolveRequest', { options: { [syntaxOption]: frontendImage } }),
  ]);
}

function withoutOptions(options: CompileRequest['options'], ...names: readonly string[]): CompileRequest['options'] {
  return Object.fromEntries(Object.entries(options).filter(([name]) => !names.includes(name)));
}

/** Returns the operations that make a directory with one file. The last one of a graph only names its result. */
function directoryWithFile(name: string, data: Buffer): readonly Buffer[] {
  const action = { input: -1, secondaryInput: -1, output: 0, newFile: { path: `/${name}`, mode: 0o644, data } };
  const operation = encodeFrontendMessage('NewFileOperation', { file: { actions: [action] } });
  const input = encodeFrontendMessage('Input', { digest: digestOf(operation) });
  return [operation, encodeFrontendMessage('Operation', { inputs: [input] })];
}

function frontendInput(name: string, operations: readonly Buffer[]): Buffer {
  // BuildKit rejects a graph without metadata.
  const details = { description: { 'llb.customname': `[internal] load ${name}` }, progressGroup: null };
  const metadata = Object.fromEntries(operations.map((operation) => [digestOf(operation), details]));
  return encodeFrontendMessage('NamedGraph', { name, graph: { operations, metadata } });
}

/** Returns the request that compiles the adapted Dockerfile. `compile` calls the built-in frontend. */
export async function adaptArchiveBuild(
  request: CompileRequest,
  compile: (request: CompileRequest) => Promise<FrontendResult>,
): Promise<CompileRequest> {
  const { inputs } = request;
  const options = withoutOptions(request.options, syntaxOption);
  // The linter returns its source even after an error. A stage that cannot exist keeps it from pulling anything.
  const { metadata } = await compile({ inputs, options: { ...options, requestid: 'frontend.lint', target: '-' } });
  const report = Buffer.from(must(metadata['result.json'], 'the linter has a result')).toString();
  const [source] = (JSON.parse(report) as { readonly sources: readonly [DockerfileSource] }).sources;
  const original = Buffer.from(source.data ?? '', 'base64').toString('latin1');
  const adapted = adaptDockerfile(original);
  if (adapted === original) {
    // The file's own `# syntax=` line applies again.
    return { inputs, options: withoutOptions(options, 'cmdline', 'source') };
  }
  const filename = source.filename.replace(/.*\//, '');
  const graphs = {
    context: source.definition.def.map((operation) => Buffer.from(operation, 'base64')),
    dockerfile: directoryWithFile(filename, Buffer.from(adapted, 'latin1')),
  };
  const newInputs = Object.entries(graphs).map(([name, operations]) => frontendInput(name, operations));
  return { inputs: [...inputs, ...newInputs], options: { ...withoutOptions(options, 'context'), filename } };
}
