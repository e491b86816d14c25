import { execFile } from 'node:child_process';
import path from 'node:path';

const causeLengthMax = 300;

/** Returns the first alert, without the parts that differ between checks. It can quote a whole line of any length. */
function firstAlert(output: string, directory: string): string {
  const alert = (/^\[ALERT\][^:]*: (?:config : )?(.*)/m.exec(output)?.[1] ?? output)
    .replace(/(?:parsing )?\[[^\]]*haproxy\.cfg:\d+\] ?:? ?/g, '')
    .replaceAll(`${directory}/`, '')
    .trim();
  const half = causeLengthMax / 2;
  return alert.length > causeLengthMax ? `${alert.slice(0, half)}...${alert.slice(-half)}` : alert;
}

/** Returns HAProxy's message if it rejects a configuration file. */
export function checkWithHaproxy(file: string): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    execFile('haproxy', ['-c', '-f', file], { maxBuffer: Infinity }, (err, _, stderr) => {
      if (err === null) resolve(undefined);
      else if (err.code === 1) resolve(firstAlert(stderr, path.dirname(file)));
      else reject(new Error('failed to check the configuration of the proxy', { cause: err }));
    });
  });
}
