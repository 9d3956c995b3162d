// SPDX-License-Identifier: Apache-2.0
#include "server/http/threaded_port.hpp"

#include "server/http/listener.hpp"

#include "raft/base/threads.hpp"

#include <asio/post.hpp>
#include <asio/steady_timer.hpp>

#include <algorithm>
#include <future>
#include <thread>
#include <utility>

namespace atomix::server::http {

using namespace std::chrono_literals;

// After `start`, everything except `stop` runs on `thread_`.
class threaded_port::parts final : public service {
 public:
  parts(const port_rules& rules, handlers with) : rules_(rules), handlers_(std::move(with)) {}

  absl::Status start(const net::address& local, std::shared_ptr<net::tls_credentials> tls) {
    auto sockets = bind_all(loop_, local);
    if (!sockets.ok()) return sockets.status();
    number_ = sockets->front().local_endpoint().port();
    listener_ = std::make_shared<listener>(
        *std::move(sockets), *this, rules_, std::move(tls), handlers_.warn);
    tick();
    thread_ = start_thread_or_throw([this] { loop_.run(); });
    return absl::OkStatus();
  }

  void stop() {
    asio::post(loop_, [this] {
      listener_->shut_down();
      stop_by_ = std::chrono::steady_clock::now() + 1s;
      timer_.cancel();
    });
    thread_.join();
  }

  [[nodiscard]] std::uint16_t number() const { return number_; }

  [[nodiscard]] std::shared_ptr<exchange> open(
      caller& from, const request_head& head, std::function<void()> on_output) override {
    auto opened = std::make_shared<single_exchange>();
    answer found = handlers_.serve(head, from);
    if (auto* const work = std::get_if<std::function<response()>>(&found)) {
      if (start_job(head.path(), std::move(*work), opened, on_output)) return opened;
      found = handlers_.refuse(503, "Too many requests are in progress.");
    }
    opened->answer(std::get<response>(std::move(found)));
    on_output();
    return opened;
  }

  [[nodiscard]] response refusal(int status, const absl::Status& why) const override {
    return handlers_.refuse(status, std::string{why.message()});
  }

 private:
  // A job continues after its client has gone, so jobs have a limit of their own. It counts for
  // each path, so that slow pages do not take the threads of a probe.
  struct job {
    std::string path;
    std::weak_ptr<single_exchange> asked;
    std::function<void()> on_output;
    std::future<response> result;
  };

  // Returns false if no thread is available for the job.
  bool start_job(
      std::string_view path,
      std::function<response()> work,
      const std::shared_ptr<single_exchange>& asked,
      const std::function<void()>& on_output) {
    if (std::cmp_greater_equal(std::ranges::count(jobs_, path, &job::path), rules_.connections_max))
      return false;
    const auto place = jobs_.insert(jobs_.end(), {std::string{path}, asked, on_output, {}});
    const auto run = [this, place, work = std::move(work)] {
      response made = run_job(work);
      asio::post(loop_, std::bind_front(&parts::end_job, this, place));
      return made;
    };
    try {
      place->result = std::async(std::launch::async, run);
    } catch (const std::system_error&) {
      jobs_.erase(place);
      return false;
    }
    return true;
  }

  [[nodiscard]] response run_job(const std::function<response()>& work) const {
    try {
      return work();
    } catch (const std::exception& error) {
      return handlers_.refuse(500, error.what());
    }
  }

  void end_job(std::list<job>::iterator place) {
    response made = place->result.get();
    if (const auto asked = place->asked.lock()) {
      asked->answer(std::move(made));
      place->on_output();
    }
    jobs_.erase(place);
  }

  void tick() {
    const auto now = std::chrono::steady_clock::now();
    if (stop_by_ && !jobs_.empty()) stop_by_ = now + 1s;
    if (stop_by_ && jobs_.empty() && (now >= *stop_by_ || !listener_->has_connections()))
      return listener_.reset();
    listener_->tick(static_cast<std::uint64_t>(now.time_since_epoch() / 1ms));
    timer_.expires_after(stop_by_ ? 10ms : 250ms);
    timer_.async_wait([this](const std::error_code&) { tick(); });
  }

  const port_rules rules_;
  const handlers handlers_;
  asio::io_context loop_{1};
  asio::steady_timer timer_{loop_};
  std::shared_ptr<listener> listener_;
  std::list<job> jobs_;
  std::optional<std::chrono::steady_clock::time_point> stop_by_;
  std::uint16_t number_ = 0;
  std::thread thread_;
};

absl::StatusOr<std::unique_ptr<threaded_port>> threaded_port::open(
    const net::address& local,
    const port_rules& rules,
    std::shared_ptr<net::tls_credentials> tls,
    handlers with) {
  auto made = std::make_unique<parts>(rules, std::move(with));
  if (absl::Status started = made->start(local, std::move(tls)); !started.ok()) return started;
  return std::unique_ptr<threaded_port>{new threaded_port{std::move(made)}};
}

threaded_port::threaded_port(std::unique_ptr<parts> all) : parts_(std::move(all)) {}

threaded_port::~threaded_port() {  // NOLINT(bugprone-exception-escape): an exception ends the
                                   // process
  parts_->stop();
}

std::uint16_t threaded_port::number() const {
  return parts_->number();
}

}  // namespace atomix::server::http
