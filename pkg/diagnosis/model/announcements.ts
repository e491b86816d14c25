/** A port on which a log says that its container listens. */
export interface Announcement {
  readonly port: number;
  /** Set only for a loopback address, so that no other text leaves the log. */
  readonly address: '127.0.0.1' | undefined;
}

const announcement =
  /\b(?:listening|serving|running|started|bound)\b[^\n]{0,40}?(?:([\w.*]+|\[[\w:]*\])?:|\bport(?:\(s\))?[:=]? ?)(\d{2,5})\b(?![:.]\d)/i;

export function announcementsIn(log: readonly string[]): readonly Announcement[] {
  return log.flatMap((line) => {
    const [found = '', address, port] = announcement.exec(line.slice(0, 500).replace(/\d\d:\d\d:\d\d/g, '')) ?? [];
    // Many servers print a URL with `localhost`, whatever address they listen on.
    const isLoopback = address === '[::1]' || found.includes('127.0.0.1');
    return port === undefined ? [] : [{ port: Number(port), address: isLoopback ? '127.0.0.1' : undefined }];
  });
}
