/**
 * Loads the parsers on first use, so that they do not slow down the start of other scenarios. Reading is
 * synchronous, which rules out `import()`. The bundler follows `require` only in a CommonJS file.
 */

exports.csv = () => require("papaparse");
exports.parquetMetadata = () => require("hyparquet/src/metadata.js");
exports.parquetColumn = () => require("hyparquet/src/column.js");
exports.parquetConvert = () => require("hyparquet/src/convert.js");
