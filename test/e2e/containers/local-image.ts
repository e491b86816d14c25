import { execFileSync } from 'node:child_process';
import path from 'node:path';
import { getContainerRuntimeClient } from 'testcontainers';

/** Creates an image that no registry has: Debian's busybox with an index.html. */
export async function makeLocalImage(folder: string, name: string): Promise<void> {
  const script =
    'mkdir -p "$0"/root/bin "$0"/root/www && dpkg-deb --fsys-tarfile .coxswain/cache/debs/trixie/busybox-static*.deb | tar -xO --wildcards "*bin/busybox" > "$0"/root/bin/busybox && chmod 755 "$0"/root/bin/busybox && echo made here > "$0"/root/www/index.html && tar -C "$0"/root -cf "$0"/image.tar .';
  execFileSync('bash', ['-c', script, folder]);
  const { dockerode } = (await getContainerRuntimeClient()).container;
  const [repo = '', tag = 'latest'] = name.split(':');
  const answer = await dockerode.importImage(path.join(folder, 'image.tar'), { repo, tag });
  answer.resume();
  await new Promise((resolve) => answer.on('end', resolve));
}
