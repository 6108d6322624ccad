// KafkaJS includes only gzip. These packages are plain JavaScript, so installing them needs no compiler.
const { CompressionCodecs, CompressionTypes } = require('kafkajs');

// The linters run without these packages, and tsc does not resolve a computed name.
const [snappy, lz4, zstd] = ['kafkajs-snappy', 'lz4js', 'fzstd'].map((name) => require(name));

/** @param {{decompress: (data: Buffer) => Uint8Array}} library */
function decompressor(library) {
  return () => ({ decompress: async (/** @type {Buffer} */ data) => Buffer.from(library.decompress(data)) });
}

CompressionCodecs[CompressionTypes.Snappy] = snappy;
CompressionCodecs[CompressionTypes.LZ4] = decompressor(lz4);
CompressionCodecs[CompressionTypes.ZSTD] = decompressor(zstd);
