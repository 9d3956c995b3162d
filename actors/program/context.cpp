// SPDX-License-Identifier: Apache-2.0
#include "actors/program/context.hpp"

namespace atomix {
namespace {

task<> run_function(std::function<task<>()> work) {  // NOLINT(performance-unnecessary-value-param)
  co_await work();
}

// Ends after the first error, which `act` gets too. If `act` cancels the callback, the next
// arrival stays in `source`.
template <class Source, class T>
// NOLINTBEGIN(performance-unnecessary-value-param): the frame keeps them.
task<> pass_each(
    std::shared_ptr<Source> source,
    future<T> (Source::*next)(),
    std::function<void(absl::StatusOr<T>)> act,
    std::shared_ptr<bool> goes_on) {
  // NOLINTEND(performance-unnecessary-value-param)
  while (*goes_on) {
    const future<T> arrival = (*source.*next)();
    absl::StatusOr<T> got = co_await arrival;
    *goes_on = got.ok();
    act(std::move(got));
  }
}

template <class T>
std::function<void(absl::StatusOr<T>)> unless_error(std::function<void(T)> act) {
  return [act = std::move(act)](absl::StatusOr<T> got) {
    if (got.ok()) act(*std::move(got));
  };
}

absl::Status read_all(raft::file_system& files, const std::string& path, std::string& into) {
  const auto file = files.open(path, raft::open_mode::existing);
  if (!file.ok()) return file.status();
  const auto size = (*file)->size();
  if (!size.ok()) return size.status();
  auto content = (*file)->read(0, *size);
  if (!content.ok()) return content.status();
  into = *std::move(content);
  return absl::OkStatus();
}

absl::Status replace_durably(
    raft::file_system& files, const std::string& path, std::string_view content) {
  const std::string draft = path + ".new";
  files.remove(draft).IgnoreError();  // a crash may have left it
  const auto file = files.open(draft, raft::open_mode::create);
  if (!file.ok()) return file.status();
  if (auto s = (*file)->write(0, content); !s.ok()) return s;
  if (auto s = (*file)->sync(); !s.ok()) return s;
  if (auto s = files.rename(draft, path); !s.ok()) return s;
  return files.sync_directory(path.substr(0, path.rfind('/')));
}

}  // namespace

future<void> context::after(std::chrono::nanoseconds duration) {
  const promise<void> passed;
  const auto forget = at_timeout(duration, [this, passed, was_stopping = stopping()] {
    const bool is_early = stopping() != was_stopping;
    passed.set(is_early ? absl::CancelledError("a stop was requested") : absl::OkStatus());
  });
  // The timer may be cancelled.
  passed.get_future().then([forget](const absl::Status&) { forget(); });
  return passed.get_future();
}

task<> context::sleep(std::chrono::nanoseconds duration) {
  (co_await after(duration)).IgnoreError();
}

future<void> context::spawn(std::function<task<>()> work) {
  return spawn(run_function(std::move(work)));
}

callback_handle context::repeat(std::chrono::nanoseconds period, std::function<void()> act) {
  struct repetition {
    context& owner;
    std::chrono::nanoseconds period;
    std::function<void()> act;
    std::function<void()> forget = {};  // null once it is cancelled

    static void schedule(const std::shared_ptr<repetition>& self) {
      self->forget = self->owner.at_time(self->period, [self] {
        self->act();
        if (self->forget) schedule(self);
      });
    }
  };
  const auto made = std::make_shared<repetition>(repetition{*this, period, std::move(act)});
  repetition::schedule(made);
  return callback_handle{[weak = std::weak_ptr{made}] {
    if (const auto running = weak.lock()) std::exchange(running->forget, nullptr)();
  }};
}

template <class Source, class T>
callback_handle context::pass_arrivals(
    std::shared_ptr<Source> source,
    future<T> (Source::*next)(),
    std::function<void(absl::StatusOr<T>)> act) {
  const auto goes_on = std::make_shared<bool>(true);
  const auto revoke = spawn_revocable(pass_each(std::move(source), next, std::move(act), goes_on));
  return callback_handle{[goes_on, revoke] {
    *goes_on = false;
    revoke();
  }};
}

callback_handle context::on_message(
    std::shared_ptr<channel> from, std::function<void(absl::StatusOr<std::string>)> act) {
  return pass_arrivals(std::move(from), &channel::receive, std::move(act));
}

callback_handle context::on_accept(
    std::shared_ptr<channel_listener> at, std::function<void(std::shared_ptr<channel>)> act) {
  return pass_arrivals(std::move(at), &channel_listener::accept, unless_error(std::move(act)));
}

callback_handle context::on_datagram(
    std::shared_ptr<datagram_socket> at, std::function<void(datagram)> act) {
  return pass_arrivals(std::move(at), &datagram_socket::receive, unless_error(std::move(act)));
}

future<std::string> context::read_file(const std::string& file) {
  const auto content = std::make_shared<std::string>();
  const auto read = [content, path = directory() + "/" + file](raft::file_system& files) {
    return read_all(files, path, *content);
  };
  return transform<std::string>(
      with_files(read), [content](const absl::Status& how) -> absl::StatusOr<std::string> {
        if (!how.ok()) return how;
        return std::move(*content);
      });
}

future<void> context::write_file(const std::string& file, std::string content) {
  return with_files(
      [path = directory() + "/" + file, content = std::move(content)](raft::file_system& files) {
        return replace_durably(files, path, content);
      });
}

}  // namespace atomix
