// SPDX-License-Identifier: Apache-2.0
#include "sim/guest/images/tar_reader.hpp"

#include "sim/guest/tracing/loaded_library.hpp"

#include <archive.h>
#include <archive_entry.h>

#include <stdexcept>
#include <utility>

namespace atomix::guest {

namespace {

const loaded_library& libarchive() {
  static const loaded_library library{"libarchive.so.13"};
  return library;
}

std::string text_or_empty(const char* text) {
  return text == nullptr ? "" : text;
}

}  // namespace

tar_reader::tar_reader(const std::string& path, std::string subject)
    : subject_(std::move(subject)),
      archive_(
          ATOMIX_LOADED(libarchive(), archive_read_new)(),
          ATOMIX_LOADED(libarchive(), archive_read_free)),
      buffer_(256U << 10U, '\0') {
  for (auto* const support :
       {ATOMIX_LOADED(libarchive(), archive_read_support_format_tar),
        ATOMIX_LOADED(libarchive(), archive_read_support_filter_gzip),
        ATOMIX_LOADED(libarchive(), archive_read_support_filter_bzip2),
        ATOMIX_LOADED(libarchive(), archive_read_support_filter_xz),
        ATOMIX_LOADED(libarchive(), archive_read_support_filter_zstd)})
    support(archive_.get());
  auto* const open = ATOMIX_LOADED(libarchive(), archive_read_open_filename);
  if (open(archive_.get(), path.c_str(), buffer_.size()) != ARCHIVE_OK) refuse();
}

void tar_reader::refuse() const {
  const char* const cause = ATOMIX_LOADED(libarchive(), archive_error_string)(archive_.get());
  throw std::runtime_error{subject_ + " is damaged, or no tar file: " + text_or_empty(cause)};
}

// A name that does not fit the locale gives a warning, and keeps its bytes.
std::optional<tar_entry> tar_reader::next() {
  archive_entry* entry = nullptr;
  const int result = ATOMIX_LOADED(libarchive(), archive_read_next_header)(archive_.get(), &entry);
  if (result == ARCHIVE_EOF) return std::nullopt;
  if (result != ARCHIVE_OK && result != ARCHIVE_WARN) refuse();
  return tar_entry{
      text_or_empty(ATOMIX_LOADED(libarchive(), archive_entry_pathname)(entry)),
      ATOMIX_LOADED(libarchive(), archive_entry_mode)(entry),
      ATOMIX_LOADED(libarchive(), archive_entry_mtime)(entry),
      text_or_empty(ATOMIX_LOADED(libarchive(), archive_entry_symlink)(entry)),
      text_or_empty(ATOMIX_LOADED(libarchive(), archive_entry_hardlink)(entry))};
}

std::string_view tar_reader::read() {
  const la_ssize_t size = ATOMIX_LOADED(libarchive(), archive_read_data)(
      archive_.get(), buffer_.data(), buffer_.size());
  if (size < 0) refuse();
  return {buffer_.data(), static_cast<std::size_t>(size)};
}

}  // namespace atomix::guest
