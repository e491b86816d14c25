import { parseSnippet } from './nginx-snippets.ts';

test('the usual snippet for server-sent events has no effect', () => {
  expect(parseSnippet('proxy_buffering off; proxy_cache off; chunked_transfer_encoding off;')).toEqual([]);
});
