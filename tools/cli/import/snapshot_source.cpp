// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/import/snapshot_source.hpp"

#include <absl/container/btree_map.h>
#include <absl/strings/str_cat.h>
#include <fcntl.h>
#include <openssl/sha.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "tools/cli/import/bolt_file.hpp"

namespace atomix::tools::etcd_import {
namespace {

// A revision is written as two numbers of eight bytes, highest byte first, with '_' between them.
constexpr std::size_t revision_bytes = 17;

std::int64_t revision_in(std::string_view bytes) {
  std::uint64_t number = 0;
  for (const char each : bytes.substr(0, 8))
    number = (number << 8U) | static_cast<unsigned char>(each);
  return static_cast<std::int64_t>(number);
}

bool parse(std::string_view bytes, google::protobuf::MessageLite& into) {
  return bytes.size() <= INT_MAX
         && into.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

// `etcdctl snapshot save` appends a SHA-256 to the pages.
bool has_checksum(std::string_view bytes) {
  return bytes.size() % 512 == SHA256_DIGEST_LENGTH;
}

bool is_checksum_right(std::string_view bytes) {
  const std::size_t size = bytes.size() - SHA256_DIGEST_LENGTH;
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  ::SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), size, digest.data());
  return std::memcmp(digest.data(), bytes.data() + size, digest.size()) == 0;
}

class snapshot_source final : public etcd_source {
 public:
  snapshot_source(std::shared_ptr<const void> owner, bool is_whole)
      : owner_(std::move(owner)), is_whole_(is_whole) {}

  absl::Status read(const bolt_file& file) {
    absl::Status done = file.for_each("key", std::bind_front(&snapshot_source::add_change, this));
    done.Update(file.for_each("lease", std::bind_front(&snapshot_source::add_lease, this)));
    // A compaction may have removed the last change.
    done.Update(file.for_each("meta", [this](std::string_view name, std::string_view value) {
      if (name.ends_with("CompactRev")) revision_ = std::max(revision_, revision_in(value));
      return absl::OkStatus();
    }));
    for (const auto& [id, seconds] : seconds_)
      lease_ids_.push_back(id);
    next_ = records_.begin();
    return done;
  }

  [[nodiscard]] std::uint64_t cluster_id() const override { return 0; }
  [[nodiscard]] std::int64_t revision() const override { return revision_; }
  [[nodiscard]] std::uint64_t key_count() const override { return records_.size(); }
  [[nodiscard]] const std::vector<std::int64_t>& lease_ids() const override { return lease_ids_; }
  absl::StatusOr<std::int64_t> seconds_of(std::int64_t lease) override {
    const auto found = seconds_.find(lease);
    return found == seconds_.end() ? 0 : found->second;
  }
  absl::StatusOr<entry_list> next_page() override {
    entry_list page;
    for (std::uint64_t bytes = 0;
         next_ != records_.end() && bytes < page_bytes && page.size() < page_keys_max;
         ++next_) {
      if (!parse(next_->second, page.emplace_back()))
        return absl::DataLossError("The snapshot has changed while it was read.");
      bytes += next_->second.size();
    }
    return page;
  }
  std::string warning() override {
    if (is_whole_) return {};
    return "The file has no checksum, so damage may go unnoticed. If it is from the directory of "
           "an "
           "etcd that did not stop cleanly, the last writes are missing.";
  }

 private:
  using record_map = absl::btree_map<std::string, std::string_view>;

  // The changes come in the order of their revisions. A deletion has a 't' after its revision.
  // `etcdutl snapshot restore --bump-revision` adds an empty record, which only raises the
  // revision.
  absl::Status add_change(std::string_view revision, std::string_view record) {
    const bool is_deletion = revision.size() == revision_bytes + 1 && revision.back() == 't';
    const std::int64_t number = revision_in(revision);
    const bool is_bump = record.empty() && !is_deletion;
    if (revision.size() != revision_bytes + (is_deletion ? 1 : 0) || number < revision_
        || !parse(record, parsed_) || (parsed_.key().empty() && !is_bump))
      return absl::DataLossError("a key in it is damaged");
    revision_ = number;
    if (is_bump) return absl::OkStatus();
    if (is_deletion) {
      records_.erase(parsed_.key());
      return absl::OkStatus();
    }
    if (parsed_.mod_revision() != number || parsed_.version() <= 0 || parsed_.create_revision() <= 0
        || parsed_.create_revision() > number)
      return absl::DataLossError("the revisions of a key in it are damaged");
    records_[parsed_.key()] = record;
    return absl::OkStatus();
  }

  // etcd's lease has the first two fields of a grant, but counts seconds.
  absl::Status add_lease(std::string_view /*id*/, std::string_view record) {
    kv::Grant lease;
    if (!parse(record, lease) || lease.id() == 0)
      return absl::DataLossError("a lease in it is damaged");
    seconds_[lease.id()] = static_cast<std::int64_t>(lease.ttl_ms());
    return absl::OkStatus();
  }

  const std::shared_ptr<const void> owner_;
  const bool is_whole_;
  std::int64_t revision_ = 1;
  record_map records_;  // the last change of each key
  record_map::const_iterator next_;
  absl::btree_map<std::int64_t, std::int64_t> seconds_;  // by lease
  std::vector<std::int64_t> lease_ids_;
  kv::Entry parsed_;
};

// The lock lasts as long as the mapping. etcd holds it on the file that it uses.
absl::StatusOr<std::unique_ptr<etcd_source>> map_and_read(int file) {
  struct stat facts{};
  if (file < 0 || ::fstat(file, &facts) != 0) return absl::NotFoundError(std::strerror(errno));
  if (::flock(file, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK)
    return absl::UnavailableError("a running etcd uses it. Give --from-etcd the URL of that etcd");
  const auto size = static_cast<std::size_t>(facts.st_size);
  void* const start = ::mmap(nullptr, size, PROT_READ, MAP_SHARED, file, 0);
  if (start == MAP_FAILED) return absl::UnavailableError(std::strerror(errno));
  const std::shared_ptr<void> mapping{start, [size](void* at) { ::munmap(at, size); }};
  return read_snapshot({static_cast<const char*>(start), size}, mapping);
}

}  // namespace

bool is_snapshot_file(const std::string& path) {
  std::error_code ignored;
  std::string start(bolt_file::start_bytes, '\0');
  if (std::filesystem::is_regular_file(path, ignored))
    std::ifstream{path}.read(start.data(), std::ssize(start));
  return bolt_file::begins_like_one(start);
}

absl::StatusOr<std::unique_ptr<etcd_source>> open_snapshot_file(const std::string& path) {
  const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  auto source = map_and_read(file);
  if (file >= 0) ::close(file);
  if (source.ok()) return source;
  return absl::Status{
      source.status().code(),
      absl::StrCat(
          path, " cannot be read as a snapshot of etcd: ", source.status().message(), ".")};
}

absl::StatusOr<std::unique_ptr<etcd_source>> read_snapshot(
    std::string_view bytes, std::shared_ptr<const void> owner) {
  const absl::StatusOr<bolt_file> file = bolt_file::open(bytes);
  if (!file.ok()) return file.status();
  if (!has_checksum(bytes) && bytes.size() % 512 != 0)
    return absl::DataLossError("it is cut short, or has bytes added");
  if (has_checksum(bytes) && !is_checksum_right(bytes))
    return absl::DataLossError("its checksum is wrong, so it is damaged");
  auto source = std::make_unique<snapshot_source>(std::move(owner), has_checksum(bytes));
  if (absl::Status read = source->read(*file); !read.ok()) return read;
  return source;
}

}  // namespace atomix::tools::etcd_import
