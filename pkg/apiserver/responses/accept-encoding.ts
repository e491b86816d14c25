/**
 * Reports whether a client accepts gzip, by the quality values in Accept-Encoding (RFC 9110, section 12.5.3). An
 * explicit `gzip` takes precedence over `*`.
 */
export function acceptsGzip(header: string | undefined): boolean {
  if (header === undefined || !/gzip|\*/i.test(header)) return false;
  const qualities = new Map<string, number>();
  for (const part of header.split(',')) {
    const [coding = '', ...parameters] = part.split(';').map((text) => text.trim().toLowerCase());
    const quality = parameters.find((text) => text.startsWith('q='));
    qualities.set(coding === 'x-gzip' ? 'gzip' : coding, quality === undefined ? 1 : Number(quality.slice(2)));
  }
  return (qualities.get('gzip') ?? qualities.get('*') ?? 0) > 0;
}
