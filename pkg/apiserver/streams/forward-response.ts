import { pipeline, type Duplex } from 'node:stream';
import { constants, createBrotliCompress, createBrotliDecompress, createGunzip, createGzip } from 'node:zlib';
import { HtmlLinks } from './html-links.ts';
import { linkTarget, type PageLocation } from './link-target.ts';
import { copyBody, endToEndHeaders } from './respond.ts';
import type { HttpResponse } from '../contracts/http.ts';
import type { OutgoingResponse } from '../contracts/outgoing.ts';

interface Encoding {
  readonly open: () => Duplex;
  readonly close: () => Duplex;
}

/** Compressors flush after each chunk, because a backend may send a page slowly. */
const encodings: Readonly<Record<string, Encoding>> = {
  gzip: { open: createGunzip, close: () => createGzip({ flush: constants.Z_SYNC_FLUSH }) },
  br: {
    open: createBrotliDecompress,
    close: () =>
      createBrotliCompress({
        flush: constants.BROTLI_OPERATION_FLUSH,
        params: { [constants.BROTLI_PARAM_QUALITY]: 4 },
      }),
  },
};

/** CORS headers are set by this server, not by the backend. */
const originHeaders = [
  'access-control-allow-credentials',
  'access-control-allow-headers',
  'access-control-allow-methods',
  'access-control-allow-origin',
];

/**
 * Forwards the response of a backend. A Location header, and every link of a text/html page, is rewritten to go through
 * the proxy; pages with an encoding other than gzip and br are not changed.
 */
export async function forwardResponse(
  reply: OutgoingResponse,
  response: HttpResponse,
  page: PageLocation & { readonly method: string },
  signal: AbortSignal,
): Promise<void> {
  response.statusCode = reply.status;
  for (const [name, value] of Object.entries(endToEndHeaders(reply.headers)))
    if (!originHeaders.includes(name)) response.setHeader(name, value);
  const { location } = reply.headers;
  const encoded = (reply.headers['content-encoding'] ?? '').toLowerCase();
  const encoding = Object.hasOwn(encodings, encoded) ? encodings[encoded] : undefined;
  const isPage = (reply.headers['content-type'] ?? '').split(';')[0]?.trim() === 'text/html';
  let body: AsyncIterable<Buffer> = reply.body;
  if (location !== undefined) response.setHeader('location', linkTarget(location, page));
  else if (isPage && (encoded === '' || encoding !== undefined)) {
    response.removeHeader('content-length');
    if (page.method !== 'HEAD') body = encoding === undefined ? changeLinks(body, page) : recoded(body, encoding, page);
  }
  try {
    await copyBody(body, response, signal);
  } catch {
    // The headers have been sent, so destroy the connection to keep the client from treating the body as complete.
    response.destroy();
  }
}

/** Errors of the streams reach the reader. */
const recoded = (body: AsyncIterable<Buffer>, { open, close }: Encoding, page: PageLocation): AsyncIterable<Buffer> =>
  pipeline(
    body,
    open(),
    (source: AsyncIterable<Buffer>) => changeLinks(source, page),
    close(),
    () => undefined,
  );

async function* changeLinks(source: AsyncIterable<Buffer>, page: PageLocation): AsyncGenerator<Buffer> {
  const links = new HtmlLinks((link) => linkTarget(link, page));
  for await (const chunk of source) {
    const text = links.write(chunk.toString('latin1'));
    if (text !== '') yield Buffer.from(text, 'latin1');
  }
  yield Buffer.from(links.end(), 'latin1');
}
