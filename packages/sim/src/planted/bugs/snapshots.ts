import type { PlantedBug } from '../planted-bug.ts'

/** Bugs in snapshots and log compaction. */
export const snapshotBugs: readonly PlantedBug[] = [
  {
    name: 'deletes records before the snapshot is durable',
    edits: [
      {
        file: 'driver/snapshots/snapshot-keeper.ts',
        find: 'const writer = await createSnapshot(',
        replace: 'void options.log.deleteBefore(offset)\n    const writer = await createSnapshot(',
      },
    ],
  },
  {
    name: 'installs a snapshot and leaves the log as it is',
    edits: [
      {
        file: 'driver/storage/log-storage.ts',
        find: 'this.#log.reset(snapshot.endOffset, snapshot.epoch)',
        replace: 'Promise.resolve()',
      },
    ],
  },
  {
    name: 'accepts a snapshot without verifying its checksum',
    edits: [
      {
        file: 'driver/snapshots/snapshot-receiver.ts',
        find: 'await this.#writer.finish({ bytes: totalBytes, checksum })',
        replace: 'await this.#writer.finish()',
      },
    ],
  },
  {
    name: 'makes a snapshot of a later state than it says',
    edits: [
      {
        file: 'driver/snapshots/piece-reader.ts',
        find: 'this.#first = this.#read(ahead?.bytes)',
        replace: 'this.#first = Promise.resolve(new Uint8Array())',
      },
    ],
  },
  {
    name: 'takes a snapshot during an awaited apply',
    edits: [
      {
        file: 'driver/snapshots/snapshot-keeper.ts',
        find: 'this.#isDue = delivery.isApplying',
        replace: '',
      },
    ],
  },
  {
    name: 'settles outcomes before an awaited apply resolves',
    edits: [
      {
        file: 'driver/state-machine/delivery.ts',
        find: 'await applying\n',
        replace: 'this.#reached(end.offset)\n    await applying\n',
      },
    ],
  },
  {
    name: 'reapplies records that its snapshot covers',
    edits: [
      {
        file: 'driver/state-machine/delivery.ts',
        find: 'this.#position = position\n',
        replace: 'this.#position = { ...position, offset: this.#position.offset }\n',
      },
    ],
  },
  {
    name: 'forgets the epoch that its log begins in',
    edits: [
      {
        file: 'core/state/log-view.ts',
        find: 'this.#startEpoch = epoch\n    this.#endOffset = endOffset',
        replace: 'this.#endOffset = endOffset',
      },
      {
        file: 'core/state/log-view.ts',
        find: 'this.#startEpoch = epoch\n    this.#epochs = this.#epochs.filter(',
        replace: 'this.#epochs = this.#epochs.filter(',
      },
    ],
  },
]
