import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

/** Returns a page of a package after the rewrite. Jest cannot import an ES module, so that runs in a process. */
function packedPage(markdown: string, manifest: object = {}): string {
  const directory = temporaryDirectory('manual-links-');
  const page = path.join(directory, 'docs/page.md');
  mkdirSync(path.dirname(page));
  writeFileSync(page, markdown);
  const script = `import { rewriteSourceLinks } from '../../../deploy/package/manual-links.mjs';
    rewriteSourceLinks(${JSON.stringify(directory)}, ${JSON.stringify(manifest)});`;
  execFileSync(process.execPath, ['--input-type=module', '--eval', script], { cwd: __dirname });
  return readFileSync(page, 'utf8');
}

test('links within the package and to the web stay', () => {
  const markdown = '[a](page.md#top), [b](#top), [c](https://example.com/page.md)';
  expect(packedPage(markdown)).toBe(markdown);
});

test("a link to the sources leads to the release's tag", () => {
  const manifest = { version: '2.5.0', repository: { url: 'git+https://github.com/example/coxswain.git' } };
  expect(packedPage('[tests](../test/README.md#tiers)', manifest)).toBe(
    '[tests](https://github.com/example/coxswain/blob/v2.5.0/test/README.md#tiers)',
  );
});

test('without a repository, a link to the sources becomes its path', () => {
  expect(packedPage('[3 MiB](../pkg/body.ts "bytesMax")')).toBe('3 MiB (`pkg/body.ts` in the repository)');
});
