import { readFileSync, readdirSync } from 'node:fs';
import path from 'node:path';
import protobuf from 'protobufjs';

/** One .proto file, with its path below proto/. */
export interface ProtoFile {
  readonly path: string;
  readonly text: string;
}

/**
 * Reads every .proto file under a directory of proto/, sorted by path, so that the output does not depend on the file
 * system's order.
 */
export function readProtoFiles(protoRoot: string, directory: string): readonly ProtoFile[] {
  const found: ProtoFile[] = [];
  const visit = (relative: string): void => {
    for (const entry of readdirSync(path.join(protoRoot, relative), { withFileTypes: true })) {
      const name = path.posix.join(relative, entry.name);
      if (entry.isDirectory()) visit(name);
      else if (name.endsWith('.proto'))
        found.push({ path: name, text: readFileSync(path.join(protoRoot, name), 'utf8') });
    }
  };
  visit(directory);
  return found.sort((a, b) => (a.path < b.path ? -1 : 1));
}

/**
 * Parses the files into one tree and keeps the names of the wire. Imports are not followed, so all files must be given.
 * Line comments become doc strings. Files named options.proto, which declare custom options, are skipped: options are
 * read by name. `resolved` links every type to its declaration; `lexical` keeps type names as they are written.
 */
export function parseProtoFiles(files: readonly ProtoFile[], mode: 'resolved' | 'lexical'): protobuf.Root {
  const root = new protobuf.Root();
  for (const file of files) {
    if (path.posix.basename(file.path) === 'options.proto') continue;
    try {
      protobuf.parse(file.text, root, { keepCase: true, alternateCommentMode: true });
    } catch (error) {
      throw new Error(`${file.path}: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
    }
  }
  if (mode === 'resolved') root.resolveAll();
  return root;
}
