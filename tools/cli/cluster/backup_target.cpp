// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/cluster/backup_target.hpp"

#include "command_line/inherited_signals.hpp"

#include "raft/storage/files/posix_file_system.hpp"

#include <absl/strings/str_cat.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <system_error>

namespace atomix::tools {
namespace {

std::atomic<const char*> draft_to_remove{nullptr};

void remove_draft_and_end(int signal) {
  if (const char* const draft = draft_to_remove.load()) ::unlink(draft);
  std::signal(signal, SIG_DFL);
  std::raise(signal);
}

void remove_draft_on_signals(const char* draft) {
  draft_to_remove = draft;
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT})
    if (!was_ignored_at_start(signal)) std::signal(signal, remove_draft_and_end);
  std::signal(SIGXFSZ, SIG_IGN);  // a write beyond the size limit then fails instead
}

absl::Status target_error(const char* verb, const std::string& path) {
  const std::string cause = std::generic_category().message(errno);
  return absl::InternalError(absl::StrCat("Cannot ", verb, " ", path, ": ", cause, "."));
}

bool is_same_file(const struct stat& a, const struct stat& b) {
  return a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

/// Works even if the last link names a file that does not exist yet.
std::filesystem::path resolve_links(std::filesystem::path path) {
  constexpr int links_max = 40;
  for (int i = 0; i < links_max; ++i) {
    std::error_code no_link;
    const std::filesystem::path next = std::filesystem::read_symlink(path, no_link);
    if (no_link) break;
    path = path.parent_path() / next;
  }
  return path;
}

}  // namespace

absl::StatusOr<std::unique_ptr<backup_target>> backup_target::open(const std::string& name) {
  if (name.empty()) return absl::InvalidArgumentError("The file has no name.");
  std::unique_ptr<backup_target> target{new backup_target};
  struct stat found{};
  struct stat output{};
  const bool exists = name != "-" && ::stat(name.c_str(), &found) == 0;
  if (name != "-" && !exists && errno != ENOENT) return target_error("write to", name);
  target->is_standard_output_ =
      name == "-"
      || (exists && ::fstat(STDOUT_FILENO, &output) == 0 && is_same_file(found, output));
  const bool is_stream = target->is_standard_output_ || (exists && !S_ISREG(found.st_mode));
  target->path_ = is_stream ? name : resolve_links(name).string();
  if (target->is_standard_output_) target->path_ = "standard output";
  if (auto s = is_stream ? target->open_stream() : target->open_draft(); !s.ok()) return s;
  return target;
}

absl::Status backup_target::open_stream() {
  fd_ = is_standard_output_ ? ::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0)
                            : ::open(path_.c_str(), O_WRONLY | O_CLOEXEC | O_NOCTTY);
  if (fd_ < 0) return target_error("write to", path_);
  if (::isatty(fd_) == 0) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat(
          "A backup is binary, and ", path_, " is a terminal. Redirect it, or name a file."));
}

absl::Status backup_target::open_draft() {
  const std::string draft = path_ + ".part";
  struct stat old{};
  const bool replaces = ::stat(path_.c_str(), &old) == 0;
  fd_ = ::open(draft.c_str(), O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (fd_ < 0) return target_error("create", draft);
  // A draft that a killed program has left is reused, but not that of a running one.
  const bool is_in_use = ::flock(fd_, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
  struct stat opened{};
  struct stat named{};
  if (is_in_use || ::fstat(fd_, &opened) != 0 || ::lstat(draft.c_str(), &named) != 0
      || !is_same_file(opened, named)) {
    return absl::AlreadyExistsError(
        absl::StrCat(
            "Another backup is being written to ", draft, ". Wait for it, or name another file."));
  }
  draft_ = draft;
  remove_draft_on_signals(draft_.c_str());
  if (::ftruncate(fd_, 0) != 0) return target_error("write to", draft_);
  // Only root may give a file away, and some file systems have neither owners nor modes.
  ::fchmod(fd_, 0600);  // a reused draft may have another mode
  if (!replaces) return absl::OkStatus();
  [[maybe_unused]] const bool has_group = ::fchown(fd_, old.st_uid, old.st_gid) == 0
                                          || ::fchown(fd_, static_cast<uid_t>(-1), old.st_gid) == 0;
  ::fchmod(fd_, old.st_mode & 07777U);
  return absl::OkStatus();
}

backup_target::~backup_target() {
  if (!draft_.empty()) ::unlink(draft_.c_str());
  draft_to_remove = nullptr;
  if (fd_ >= 0) ::close(fd_);
}

absl::Status backup_target::write(std::string_view bytes) {
  has_written_ = true;
  while (!bytes.empty()) {
    const ssize_t written = ::write(fd_, bytes.data(), bytes.size());
    if (written >= 0) {
      bytes.remove_prefix(static_cast<std::size_t>(written));
    } else if (errno == EAGAIN) {
      pollfd room{fd_, POLLOUT, 0};
      ::poll(&room, 1, -1);
    } else if (errno != EINTR) {
      return target_error("write to", draft_.empty() ? path_ : draft_);
    }
  }
  return absl::OkStatus();
}

bool backup_target::rewind() {
  if (draft_.empty()) return !has_written_;
  return ::ftruncate(fd_, 0) == 0 && ::lseek(fd_, 0, SEEK_SET) == 0;
}

absl::Status backup_target::commit() {
  // Pipes and most devices cannot be synced.
  if (::fsync(fd_) != 0 && errno != EINVAL && errno != EROFS) return target_error("sync", path_);
  if (draft_.empty()) return absl::OkStatus();
  const auto files = raft::posix_file_system();
  if (auto s = files->rename(draft_, path_); !s.ok()) return s;
  draft_to_remove = nullptr;
  draft_.clear();
  const std::string directory = std::filesystem::path(path_).parent_path().string();
  return files->sync_directory(directory.empty() ? "." : directory);
}

}  // namespace atomix::tools
