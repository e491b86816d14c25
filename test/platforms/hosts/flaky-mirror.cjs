// Usage: flaky-mirror.cjs DIRECTORY ADDRESS PORT
// Serves the files below DIRECTORY by their base names, and drops the connection of every tenth request.
const { createReadStream, readdirSync } = require('node:fs');
const { createServer } = require('node:http');
const path = require('node:path');

const [directory, address, port] = process.argv.slice(2);
const files = new Map(readdirSync(directory, { recursive: true }).map((name) => [path.basename(name), name]));
let count = 0;
createServer((request, response) => {
  const name = files.get(path.basename(decodeURIComponent(request.url)));
  if (++count % 10 === 0) request.socket.destroy();
  else if (name === undefined) response.writeHead(404).end();
  else createReadStream(path.join(directory, name)).pipe(response);
}).listen(Number(port), address);
