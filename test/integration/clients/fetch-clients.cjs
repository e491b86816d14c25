const { execFileSync } = require('node:child_process');
const path = require('node:path');

/**
 * Downloads the clients that no package manager installs, and builds those that exist only as Go libraries. A client
 * is left out if the host lacks its tools. A failed download fails the run.
 */
module.exports = () => {
  for (const script of ['fetch-javascript.sh', 'fetch-client-go.sh', 'old-versions/fetch.sh']) {
    execFileSync(path.join(__dirname, script), { stdio: 'inherit' });
  }
  const builder = path.join(__dirname, 'build-current-clients.ts');
  execFileSync(process.execPath, [builder], { stdio: 'inherit' });
};
