import { isTest, readSources } from './source-tree.ts';

test("every server with Node's HTTP/1.1 parser calls serveInOrder", () => {
  const servers = readSources().filter(
    ({ file, text }) => !isTest(file) && /import \{[^}]*\bcreateServer\b[^}]*\} from 'node:https?'/.test(text),
  );
  expect(servers.map(({ file }) => file)).toContain('pkg/apiserver/request/listener.ts');
  expect(servers.filter(({ text }) => !/\bserveInOrder[()]/.test(text)).map(({ file }) => file)).toEqual([]);
});
