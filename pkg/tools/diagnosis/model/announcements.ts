/** A port on which a log says that its container listens. */
export interface Announcement {
  readonly port: number;
  /** Set only for a loopback address, so that no other text leaves the log. */
  readonly address: '127.0.0.1' | 'localhost' | undefined;
}

const announcement =
  /\b(?:listen(?:ing|s)?|serving|running|started|bound|server (?:is )?(?:up|ready|at|on|start\w*)|starting(?: \w+)? server|Local(?=:))\b[^\n]{0,60}?(?:(?<![\w.-])(?:[\d.]{7,15}|localhost|\*|\[[\w:]*\]|::)?:|\bport(?:\(s\))?"?[:=]? ?)(\d{2,5})\b(?![:.]\d)/i;
/** Lines about the connections of a client look similar. */
const outgoing = /connect(ed|ing|ion)? (to|from)|upstream|proxying|waiting|error|fail|refused|n't|against|HTTP\/1/i;
/** Many programs announce only these ports, and not their main one. */
const auxiliary = /metric|debug|pprof|admin|jmx|dt_socket|health|probe|management|telemetry|prometheus/i;
/** Most servers print a URL with `localhost`, whatever address they listen on. These mean it. */
const boundToLocalhost =
  /Now listening on: https?:\/\/localhost|tcp:\/\/localhost|listening on localhost:|Development Server \(http:\/\/localhost|use --host/i;

export function announcementsIn(log: readonly string[]): readonly Announcement[] {
  const lines = log.map((line) => line.slice(0, 500).replace(/\d\d:\d\d:\d\d/g, ''));
  const isLocalhostMeant = lines.some((line) => boundToLocalhost.test(line));
  const found = lines
    .filter((line) => !outgoing.test(line))
    .flatMap((line) => {
      const [text = '', port] = announcement.exec(line) ?? [];
      const named = isLocalhostMeant && text.includes('localhost') ? 'localhost' : undefined;
      const address: Announcement['address'] = /127\.0\.0\.1|[["]::1[\]"]/.test(text) ? '127.0.0.1' : named;
      return port === undefined ? [] : [{ line, port: Number(port), address }];
    });
  return found.every(({ line }) => auxiliary.test(line)) ? [] : found.map(({ port, address }) => ({ port, address }));
}
