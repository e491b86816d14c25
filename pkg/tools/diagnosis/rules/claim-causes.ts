import { directoryProvisioner } from '../../../api/claim-directories.ts';
import { classOf, isVolumeReservedFor, mismatch } from '../../../api/volumes.ts';
import { selectorMatches } from '../../../api/selectors/label-selector.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../../generated/types/core-v1.ts';
import type { StorageClass } from '../../../generated/types/storage-v1.ts';
import type { Text } from '../model/language.ts';
import { relatedResources, type Related } from '../model/related.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { codeList, joined, text, type Explanation } from './problem.ts';

type ClaimCause = Pick<Explanation, 'reasoning' | 'suggestion'>;

const className = (name: string): Text =>
  name === ''
    ? text('no StorageClass', '스토리지클래스 없음')
    : text(`StorageClass \`${name}\``, `\`${name}\` 스토리지클래스`);

/** Returns the reasons why a volume does not bind to a claim. */
function obstaclesOf(volume: PersistentVolume, claim: PersistentVolumeClaim): readonly Text[] {
  const { claimRef, capacity, accessModes = [], volumeMode } = volume.spec;
  const ownerName = `\`${claimRef?.namespace}/${claimRef?.name}\``;
  const owner = text(`claim ${ownerName}`, `${ownerName} 클레임`);
  const taken =
    claimRef && !claimRef.namespace
      ? text('has a `claimRef` without a `namespace`', '`claimRef`에 `namespace`가 없음')
      : volume.status?.phase === 'Bound'
        ? text(`is bound to ${owner.en}`, `${owner.ko}에 바인딩됨`)
        : claimRef?.uid
          ? text(
              `still has the \`claimRef\` of the deleted ${owner.en}`,
              `삭제된 ${owner.ko}의 \`claimRef\`가 남아 있음`,
            )
          : text(`is reserved for ${owner.en}`, `${owner.ko}에 예약됨`);
  const sameClass = { ...volume, spec: { ...volume.spec, storageClassName: classOf(claim) } };
  const unfit = mismatch(sameClass, claim);
  const unfitTexts: Readonly<Record<string, Text>> = {
    'requested PV is too small': text(
      `has ${capacity?.['storage']}, but the claim requests ${claim.spec.resources?.requests?.['storage']}`,
      `용량은 ${capacity?.['storage']}, 클레임의 요청은 ${claim.spec.resources?.requests?.['storage']}`,
    ),
    'incompatible accessMode': text(
      `offers ${codeList(accessModes)}, but the claim requests ${codeList(claim.spec.accessModes ?? [])}`,
      `접근 모드는 ${codeList(accessModes)}, 클레임의 요청은 ${codeList(claim.spec.accessModes ?? [])}`,
    ),
    'incompatible volumeMode': text(`has the \`volumeMode\` ${volumeMode}`, `\`volumeMode\` 값이 ${volumeMode}`),
  };
  return [
    claimRef !== undefined && !isVolumeReservedFor(volume, claim) && taken,
    classOf(volume) !== classOf(claim) &&
      text(
        `has ${className(classOf(volume)).en}, but the claim has ${className(classOf(claim)).en}`,
        `볼륨은 ${className(classOf(volume)).ko}, 클레임은 ${className(classOf(claim)).ko}`,
      ),
    unfit !== undefined && (unfitTexts[unfit] ?? text(`does not fit: ${unfit}`, `맞지 않음(${unfit})`)),
    claim.spec.selector !== undefined &&
      !selectorMatches(claim.spec.selector, volume.metadata.labels) &&
      text("lacks the labels of the claim's `selector`", '클레임의 `selector`에 맞는 레이블이 없음'),
  ].filter((obstacle) => obstacle !== false);
}

function volumeCause(volume: PersistentVolume, claim: PersistentVolumeClaim, prefix?: Text): ClaimCause | undefined {
  const obstacles = obstaclesOf(volume, claim);
  if (obstacles.length === 0) return undefined;
  const { name = '' } = volume.metadata;
  const isReleased = obstacles.length === 1 && obstacles[0]?.en.includes('the deleted claim') === true;
  const patch = JSON.stringify({
    spec: {
      claimRef: { namespace: claim.metadata.namespace, name: claim.metadata.name, uid: null, resourceVersion: null },
    },
  });
  return {
    reasoning: text(
      `${prefix?.en ?? ''}PersistentVolume \`${name}\` ${obstacles.map(({ en }) => en).join(', and ')}.${isReleased ? ' To reuse the volume with its data, remove the UID from `claimRef`.' : ''}`,
      `${prefix?.ko ?? ''}퍼시스턴트볼륨 \`${name}\`: ${obstacles.map(({ ko }) => ko).join('; ')}.${isReleased ? ' 데이터와 함께 볼륨을 다시 쓰려면 `claimRef`에서 UID를 지우세요.' : ''}`,
    ),
    suggestion: isReleased
      ? kubectlCommand({ verb: 'patch persistentvolume', operands: [name], flags: { patch } })
      : undefined,
  };
}

/** The provisioners of k3d and minikube, which the manifests for those clusters name. */
const otherLocalProvisioners = ['rancher.io/local-path', 'k8s.io/minikube-hostpath'];

/** Returns how to get a class with Coxswain's provisioner, if the cluster has that. */
function directoryClassRemedy(classes: readonly StorageClass[]): Text | undefined {
  if (!classes.some(({ provisioner }) => provisioner === directoryProvisioner)) return undefined;
  const fields = codeList([`provisioner: ${directoryProvisioner}`, 'volumeBindingMode: WaitForFirstConsumer']);
  return text(
    `For local volumes as on k3d or minikube, create the class with ${fields}.`,
    `k3d나 minikube와 같은 로컬 볼륨을 쓰려면 다음 값으로 클래스를 만드세요: ${fields}.`,
  );
}

/** Compares an unbound claim with the cluster's PersistentVolumes and StorageClasses. */
export function claimCause(claim: PersistentVolumeClaim, related: Related): ClaimCause | undefined {
  const { volumeName, selector } = claim.spec;
  if (volumeName) {
    const volume = related.get<PersistentVolume>(relatedResources.volumes, '', volumeName);
    if (volume === 'missing')
      return {
        reasoning: text(
          `Its \`volumeName\` is \`${volumeName}\`, but no such PersistentVolume exists.`,
          `\`volumeName\`에 지정된 \`${volumeName}\` 퍼시스턴트볼륨이 없습니다.`,
        ),
      };
    return volume && volumeCause(volume, claim);
  }
  const source = claim.spec.dataSourceRef ?? claim.spec.dataSource;
  if (source !== undefined)
    return {
      reasoning: text(
        `It is to be filled from its data source, ${source.kind} \`${source.name}\`. Check that this is ready, and that a provisioner or populator supports it.`,
        `데이터 소스인 ${source.kind} \`${source.name}\`에서 채워져야 합니다. 소스가 준비되었는지, 프로비저너나 populator가 지원하는지 확인하세요.`,
      ),
    };
  const classes = related.list<StorageClass>(relatedResources.storageClasses);
  const volumes = related.list<PersistentVolume>(relatedResources.volumes);
  if (classes === undefined || volumes === undefined) return undefined;
  const wanted = classOf(claim);
  const own = classes.find(({ metadata }) => metadata.name === wanted);
  const remedy = directoryClassRemedy(classes);
  if (own !== undefined && remedy !== undefined && otherLocalProvisioners.includes(own.provisioner)) {
    const absent = text(
      `StorageClass \`${wanted}\` needs the provisioner \`${own.provisioner}\`. Check that it runs, or delete the class.`,
      `\`${wanted}\` 스토리지클래스에는 \`${own.provisioner}\` 프로비저너가 필요합니다. 실행 중인지 확인하거나 클래스를 삭제하세요.`,
    );
    return { reasoning: joined(absent, remedy) };
  }
  if (own !== undefined && own.provisioner !== 'kubernetes.io/no-provisioner' && selector === undefined)
    return undefined;
  const distance = (volume: PersistentVolume): number =>
    obstaclesOf(volume, claim).length +
    (classOf(volume) === wanted ? 0 : 2) -
    (volume.spec.claimRef?.namespace === claim.metadata.namespace ? 0.5 : 0);
  const [closest] = volumes
    .filter(
      (volume) =>
        (wanted !== '' && classOf(volume) === wanted) ||
        volume.spec.claimRef === undefined ||
        (volume.spec.claimRef.namespace === claim.metadata.namespace && volume.status?.phase !== 'Bound'),
    )
    .sort((a, b) => distance(a) - distance(b));
  if (closest !== undefined && (wanted === '' || classOf(closest) === wanted))
    return volumeCause(
      closest,
      claim,
      text('No volume fits. The closest one: ', '맞는 볼륨이 없습니다. 가장 가까운 것은 '),
    );
  const available = text(
    `Available classes: ${codeList(classes.map(({ metadata }) => metadata.name ?? '')) || 'none'}.`,
    `사용 가능한 클래스: ${codeList(classes.map(({ metadata }) => metadata.name ?? '')) || '없음'}.`,
  );
  if (own !== undefined)
    return {
      reasoning: text(
        `StorageClass \`${wanted}\` provisions no volume for ${selector ? 'a claim with a `selector`' : 'any claim'}, and no PersistentVolume has that class.`,
        `\`${wanted}\` 스토리지클래스는 ${selector ? '`selector`가 있는 클레임에는 ' : ''}볼륨을 프로비저닝하지 않으며, 그 클래스의 퍼시스턴트볼륨도 없습니다.`,
      ),
    };
  if (wanted !== '')
    return {
      reasoning: joined(
        text(
          `StorageClass \`${wanted}\` does not exist. Create it, or recreate the claim with another \`storageClassName\`. ${available.en}`,
          `\`${wanted}\` 스토리지클래스가 없습니다. 이를 만들거나 다른 \`storageClassName\`으로 클레임을 다시 만드세요. ${available.ko}`,
        ),
        remedy,
      ),
    };
  const why =
    claim.spec.storageClassName === ''
      ? text('`storageClassName: ""` turns provisioning off', '`storageClassName: ""` 설정은 프로비저닝을 끄며')
      : text('The cluster has no default StorageClass', '클러스터에 기본 스토리지클래스가 없으며');
  return {
    reasoning: text(
      `${why.en}, and no PersistentVolume is available. ${available.en}`,
      `${why.ko}, 사용 가능한 퍼시스턴트볼륨이 없습니다. ${available.ko}`,
    ),
  };
}
