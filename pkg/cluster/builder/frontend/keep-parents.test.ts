// test/e2e/builds checks what BuildKit makes of these graphs.
import { must } from '../../../base/assert.ts';
import { digestOf } from '../../images/oci/oci.ts';
import { parentsMarker } from '../dockerfile/copy-parents.ts';
import { keepParents } from './keep-parents.ts';
import { decodeFrontendMessage, encodeFrontendMessage, type BuildGraph } from './messages.ts';

/** Returns a graph with a marked copy, and an operation that needs it. `src` is the normalized `source`. */
function graphWithCopy(source: string, src: string): BuildGraph {
  const copy = { src, dest: '/o/', allowWildcard: true, excludePatterns: ['*.md', `${parentsMarker}:1`] };
  const actions = [{ input: -1, secondaryInput: 0, output: 0, copy }];
  const operation = encodeFrontendMessage('Operation', { inputs: [Buffer.from('context')], file: { actions } });
  const digest = digestOf(operation);
  const description = { 'llb.customname': `[1/1] COPY --exclude=${parentsMarker}:1\t${source}\t/o/` };
  return {
    operations: [operation, Buffer.from(`after ${digest}`)],
    metadata: { [digest]: { description, progressGroup: null } },
    sourceMap: Buffer.from(`line of ${digest}`),
  };
}

const firstOperation = ({ operations }: BuildGraph): Uint8Array => must(operations[0], 'the graph has the copy');

test.each([
  { source: './a/*/é', src: '/a/*/é', root: '/', patterns: ['a/*/é'], required: undefined },
  { source: 'a b/./c/./d', src: '/a b/c/d', root: '/a b', patterns: ['c/d'], required: '/a b/c/d' },
  { source: '../x/../a/./*', src: '/a/*', root: '/a', patterns: ['*'], required: undefined },
  { source: '.', src: '/', root: '/', patterns: [], required: undefined },
])('$source copies $patterns from $root', ({ source, src, root, patterns, required }) => {
  const graph = keepParents(graphWithCopy(source, src));
  const [action, , check] = decodeFrontendMessage('Operation', firstOperation(graph)).file.actions;
  expect(action?.copy).toMatchObject({ src: root, includePatterns: patterns, excludePatterns: ['*.md'] });
  expect(check?.copy.src).toBe(required);
});

test('later operations, the name of the step and its line follow the new digest', () => {
  const graph = keepParents(graphWithCopy('a', '/a'));
  const digest = digestOf(firstOperation(graph));
  expect(graph.operations[1]).toEqual(Buffer.from(`after ${digest}`));
  expect(graph.metadata[digest]?.description).toEqual({ 'llb.customname': '[1/1] COPY --parents a /o/' });
  expect(graph.sourceMap).toEqual(Buffer.from(`line of ${digest}`));
});
