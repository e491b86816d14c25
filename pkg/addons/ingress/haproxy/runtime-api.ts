import { connect } from 'node:net';

const responseTimeoutMs = 5_000;

/** Sends one command to an HAProxy CLI socket, which responds and closes. */
export function callRuntimeApi(socket: string, command: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let response = '';
    const connection = connect(socket);
    connection.setEncoding('utf8');
    connection.setTimeout(responseTimeoutMs, () => connection.destroy(new Error(`no response from ${socket}`)));
    connection.on('data', (text: string) => {
      response += text;
    });
    connection.once('error', reject);
    connection.once('close', (failed: boolean) => {
      if (!failed) resolve(response);
    });
    connection.end(`${command}\n`);
  });
}
