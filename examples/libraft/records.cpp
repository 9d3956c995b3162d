// SPDX-License-Identifier: Apache-2.0
#include "records.hpp"

#include <cstdint>
#include <cstring>

namespace libraft_example::records {
namespace {

using atomix::raft::open_mode;

struct header {
  std::uint64_t size;
  std::uint64_t checksum;
};

// FNV-1a.
std::uint64_t checksum_of(std::string_view bytes) {
  std::uint64_t sum = 0xcbf29ce484222325;
  for (const unsigned char each : bytes)
    sum = (sum ^ each) * 0x100000001b3;
  return sum;
}

absl::Status write_at_end(
    file_system& files, const std::string& path, open_mode mode, std::string_view record) {
  const auto file = files.open(path, mode);
  if (!file.ok()) return file.status();
  const auto end = (*file)->size();
  if (!end.ok()) return end.status();
  const header head{record.size(), checksum_of(record)};
  std::string bytes{reinterpret_cast<const char*>(&head), sizeof head};
  if (auto written = (*file)->write(*end, bytes.append(record)); !written.ok()) return written;
  return (*file)->sync();
}

std::vector<std::string> parse(std::string_view bytes) {
  std::vector<std::string> found;
  for (header head{}; bytes.size() >= sizeof head; bytes.remove_prefix(sizeof head + head.size)) {
    std::memcpy(&head, bytes.data(), sizeof head);
    const std::string_view record = bytes.substr(sizeof head, head.size);
    if (record.size() != head.size || checksum_of(record) != head.checksum) break;
    found.emplace_back(record);
  }
  return found;
}

}  // namespace

absl::StatusOr<std::vector<std::string>> read(file_system& files, const std::string& path) {
  const auto file = files.open(path, open_mode::existing);
  if (absl::IsNotFound(file.status())) return std::vector<std::string>{};
  if (!file.ok()) return file.status();
  const auto size = (*file)->size();
  if (!size.ok()) return size.status();
  const auto bytes = (*file)->read(0, *size);
  if (!bytes.ok()) return bytes.status();
  return parse(*bytes);
}

absl::Status append(file_system& files, const std::string& path, std::string_view record) {
  return write_at_end(files, path, open_mode::existing, record);
}

absl::Status replace(file_system& files, const std::string& path, std::string_view record) {
  const std::string draft = path + ".new";
  files.remove(draft).IgnoreError();  // a crash may have left it
  absl::Status status = write_at_end(files, draft, open_mode::create, record);
  if (status.ok()) status = files.rename(draft, path);
  if (status.ok()) status = files.sync_directory(path.substr(0, path.rfind('/')));
  return status;
}

}  // namespace libraft_example::records
