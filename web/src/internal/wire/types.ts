/** Kafka's types as requests carry them: each reads and writes itself. The "compact" ones, which all flexible versions use. */

import { Thrown } from './errors.js';

export interface Type<T> {
  read(from: Reader): T;
  write(to: Writer, value: T): void;
}

export type Of<T> = T extends Type<infer Value> ? Value : never;

/** Throws where the bytes end before the message does. */
export class Reader {
  #at = 0;
  readonly #view: DataView;

  constructor(private readonly bytes: Uint8Array) {
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  /** The view and where to read `length` bytes of it. */
  next(length: number): [DataView, number] {
    if (length < 0 || this.#at + length > this.bytes.length) throw new RangeError('a message that ends too soon');
    const at = this.#at;
    this.#at += length;
    return [this.#view, at];
  }

  take(length: number): Uint8Array {
    const [, at] = this.next(length);
    return this.bytes.subarray(at, at + length);
  }

  varint(): number {
    let value = 0;
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = this.take(1)[0]!;
      value += (byte & 0x7f) * 2 ** shift;
      if (byte < 0x80) return value;
    }
    throw new RangeError('a length that does not end');
  }

  /** The tagged fields at the end of a structure. Nobody need look at them: a newer version may have put any there. */
  tags(each?: (tag: number, field: Uint8Array) => void): void {
    for (let tags = this.varint(); tags > 0; tags--) {
      const [tag, field] = [this.varint(), this.take(this.varint())];
      each?.(tag, field);
    }
  }
}

export class Writer {
  #bytes = new Uint8Array(256);
  #length = 0;

  get written(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  next(length: number): [DataView, number] {
    const at = this.#length;
    this.#length += length;
    if (this.#length > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(this.#length, this.#bytes.length * 2));
      larger.set(this.#bytes);
      this.#bytes = larger;
    }
    return [new DataView(this.#bytes.buffer), at];
  }

  put(bytes: Uint8Array): void {
    const [, at] = this.next(bytes.length);
    this.#bytes.set(bytes, at);
  }

  varint(value: number): void {
    let rest = value;
    for (; rest >= 0x80; rest = Math.floor(rest / 128)) this.put(Uint8Array.of((rest % 128) | 0x80));
    this.put(Uint8Array.of(rest));
  }
}

/** A number that its field cannot hold. Cut to fit, it would be another one, and brokers would do as that says. */
export class Unfit extends Thrown {
  constructor(value: number | bigint, least: number | bigint, most: number | bigint) {
    super('java.lang.IllegalArgumentException', `${value} is not a whole number from ${least} to ${most}`);
  }
}

type Numeric = 'Int8' | 'Int16' | 'Int32' | 'Uint16';

function number(kind: Numeric, size: number): Type<number> {
  const least = kind === 'Uint16' ? 0 : -(2 ** (size * 8 - 1));
  const most = least + 2 ** (size * 8) - 1;
  return {
    read(from) {
      const [view, at] = from.next(size);
      return view[`get${kind}`](at);
    },
    write(to, value) {
      if (!Number.isInteger(value) || value < least || value > most) throw new Unfit(value, least, most);
      const [view, at] = to.next(size);
      view[`set${kind}`](at, value);
    },
  };
}

export const int8 = number('Int8', 1);
export const int16 = number('Int16', 2);
export const int32 = number('Int32', 4);
export const uint16 = number('Uint16', 2);

export const int64: Type<bigint> = {
  read(from) {
    const [view, at] = from.next(8);
    return view.getBigInt64(at);
  },
  write(to, value) {
    if (BigInt.asIntN(64, value) !== value) throw new Unfit(value, -(2n ** 63n), 2n ** 63n - 1n);
    const [view, at] = to.next(8);
    view.setBigInt64(at, value);
  },
};

export const bool: Type<boolean> = {
  read: from => int8.read(from) !== 0,
  write: (to, value) => int8.write(to, value ? 1 : 0),
};

/** As Kafka prints ids: 16 bytes in URL-safe base64. */
export const uuid: Type<string> = {
  read: from => btoa(String.fromCharCode(...from.take(16))).replace(/[+/=]/g, sign => SAFE[sign]!),
  write(to, value) {
    const bytes = atob(value.replace(/[-_]/g, sign => (sign === '-' ? '+' : '/')));
    to.put(Uint8Array.from(bytes.padEnd(16, '\0').slice(0, 16), character => character.charCodeAt(0)));
  },
};
const SAFE: Record<string, string> = { '+': '-', '/': '_', '=': '' };
export const NO_ID = 'AAAAAAAAAAAAAAAAAAAAAA';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

function required<T>(type: Type<T | null>): Type<T> {
  return {
    read(from) {
      const value = type.read(from);
      if (value === null) throw new RangeError('nothing where something must be');
      return value;
    },
    write: type.write,
  };
}

export const nullableBytes: Type<Uint8Array | null> = {
  read(from) {
    const length = from.varint();
    return length === 0 ? null : from.take(length - 1);
  },
  write(to, value) {
    to.varint(value === null ? 0 : value.length + 1);
    if (value) to.put(value);
  },
};

export const nullableString: Type<string | null> = {
  read(from) {
    const read = nullableBytes.read(from);
    return read && decoder.decode(read);
  },
  write: (to, value) => nullableBytes.write(to, value === null ? null : encoder.encode(value)),
};

export const bytes = required(nullableBytes);
export const string = required(nullableString);

export function nullableArray<T>(of: Type<T>): Type<T[] | null> {
  return {
    read(from) {
      const length = from.varint();
      // Never allocated by what it says: each element has to be there.
      return length === 0 ? null : each(length - 1, () => of.read(from));
    },
    write(to, values) {
      to.varint(values === null ? 0 : values.length + 1);
      for (const value of values ?? []) of.write(to, value);
    },
  };
}

export function array<T>(of: Type<T>): Type<T[]> {
  return required(nullableArray(of));
}

function each<T>(count: number, read: () => T): T[] {
  const all: T[] = [];
  while (all.length < count) all.push(read());
  return all;
}

// `any`: a table holds types of all kinds, and each field is read back as its own.
type Fields = Record<string, Type<any>>;
type Struct<F extends Fields> = { [Name in keyof F]: Of<F[Name]> };

/** A field that a structure has among its tags, if at all (KIP-482). In its place in the table there are no bytes. */
export function tagged<T>(tag: number, of: Type<T>): Tagged<T> {
  return { tag, of, read: () => undefined, write() {} };
}

interface Tagged<T> extends Type<T | undefined> {
  tag: number;
  of: Type<T>;
}

/** Fields in the order of the table. Those that are tagged stand in it by rising tag. */
export function struct<F extends Fields>(fields: F): Type<Struct<F>> {
  const flat = plainStruct(fields);
  const tags = Object.entries(fields).filter((row): row is [string, Tagged<unknown>] => 'tag' in row[1]);
  return {
    read(from) {
      const read = flat.read(from);
      from.tags((found, field) => {
        for (const [name, { tag, of }] of tags)
          if (tag === found) Object.assign(read, { [name]: of.read(new Reader(field)) });
      });
      return read;
    },
    write(to, value) {
      flat.write(to, value);
      const given = tags.filter(([name]) => value[name] !== undefined);
      to.varint(given.length);
      for (const [name, { tag, of }] of given) {
        const field = new Writer();
        of.write(field, value[name]);
        to.varint(tag);
        to.varint(field.written.length);
        to.put(field.written);
      }
    },
  };
}

export function nullable<T>(of: Type<T>): Type<T | null> {
  return {
    read: from => (int8.read(from) < 0 ? null : of.read(from)),
    write(to, value) {
      int8.write(to, value === null ? -1 : 1);
      if (value !== null) of.write(to, value);
    },
  };
}

/** As versions that are not flexible have it. */
export function plainStruct<F extends Fields>(fields: F): Type<Struct<F>> {
  const rows = Object.entries(fields);
  return {
    read: from => Object.fromEntries(rows.map(([name, type]) => [name, type.read(from)])) as Struct<F>,
    write: (to, value) => rows.forEach(([name, type]) => type.write(to, value[name as keyof F] as never)),
  };
}

export const plainNullableString: Type<string | null> = {
  read(from) {
    const length = int16.read(from);
    return length === -1 ? null : decoder.decode(from.take(length));
  },
  write(to, value) {
    const encoded = encoder.encode(value ?? '');
    int16.write(to, value === null ? -1 : encoded.length);
    to.put(encoded);
  },
};

export const plainString = required(plainNullableString);

export const plainBytes: Type<Uint8Array> = {
  read: from => from.take(int32.read(from)),
  write(to, value) {
    int32.write(to, value.length);
    to.put(value);
  },
};

export function plainArray<T>(of: Type<T>): Type<T[]> {
  return {
    read: from => each(int32.read(from), () => of.read(from)),
    write(to, values) {
      int32.write(to, values.length);
      for (const value of values) of.write(to, value);
    },
  };
}
