// Runs on a node. Serves a new image under every name to the login user:secret, at port 5003 and with TLS at port 5443.
// The image's file /id has the registry's name, as the client wrote it.
const { execFileSync } = require('node:child_process');
const { createHash } = require('node:crypto');
const { copyFileSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } = require('node:fs');
const http = require('node:http');
const https = require('node:https');

const blobs = new Map();
const manifestType = 'application/vnd.oci.image.manifest.v1+json';

function addBlob(mediaType, content) {
  const digest = `sha256:${createHash('sha256').update(content).digest('hex')}`;
  blobs.set(digest, { mediaType, content });
  return { mediaType, digest, size: content.length };
}

function addImage(id) {
  writeFileSync('id', id);
  const archive = execFileSync('tar', ['-c', '--mtime=@0', 'bin', 'id'], { maxBuffer: Infinity });
  const layer = addBlob('application/vnd.oci.image.layer.v1.tar', archive);
  const architecture = process.arch === 'x64' ? 'amd64' : process.arch;
  const image = { os: 'linux', architecture, config: {}, rootfs: { type: 'layers', diff_ids: [layer.digest] } };
  const config = addBlob('application/vnd.oci.image.config.v1+json', JSON.stringify(image));
  return addBlob(manifestType, JSON.stringify({ schemaVersion: 2, mediaType: manifestType, config, layers: [layer] }));
}

function serve({ url, headers }, response) {
  if (headers.authorization !== `Basic ${btoa('user:secret')}`) {
    response.writeHead(401, { 'www-authenticate': 'Basic realm="node"' }).end();
    return;
  }
  const digest = /sha256:\w+/.exec(url)?.[0] ?? addImage(headers.host).digest;
  const { mediaType, content } = blobs.get(digest);
  response.writeHead(200, {
    'content-type': mediaType,
    'content-length': content.length,
    'docker-content-digest': digest,
  });
  response.end(content);
}

process.chdir(mkdtempSync('/tmp/registry-'));
mkdirSync('bin');
copyFileSync('/usr/bin/busybox', 'bin/sh');
execFileSync('openssl', 'req -x509 -newkey ed25519 -nodes -subj /CN=node -keyout key -out cert'.split(' '));
https.createServer({ key: readFileSync('key'), cert: readFileSync('cert') }, serve).listen(5443);
http.createServer(serve).listen(5003);
