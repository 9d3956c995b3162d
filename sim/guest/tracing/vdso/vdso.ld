/* SPDX-License-Identifier: Apache-2.0 */
/* One read-only segment, so that the file can be used as it lies in memory. */
PHDRS { all PT_LOAD FLAGS(5) FILEHDR PHDRS; dynamic PT_DYNAMIC FLAGS(4); }
SECTIONS {
  . = SIZEOF_HEADERS;
  .hash : { *(.hash) } :all
  .dynsym : { *(.dynsym) }
  .dynstr : { *(.dynstr) }
  .gnu.version : { *(.gnu.version) }
  .gnu.version_d : { *(.gnu.version_d) }
  .dynamic : { *(.dynamic) } :all :dynamic
  .text : { *(.rodata*) *(.text*) } :all
  /DISCARD/ : { *(.note*) *(.eh_frame*) *(.comment) }
}
VERSION { LINUX_2.6 { global: __vdso_*; local: *; }; }
