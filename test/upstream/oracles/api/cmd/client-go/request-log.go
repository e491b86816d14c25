package main

import (
	"net/http"
	"sync"
)

// requestLog records the queries of requests, because client-go hides a failed feature by falling back to another.
type requestLog struct {
	mutex   sync.Mutex
	queries []string
}

type roundTripper func(*http.Request) (*http.Response, error)

func (send roundTripper) RoundTrip(request *http.Request) (*http.Response, error) {
	return send(request)
}

func (log *requestLog) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		log.mutex.Lock()
		log.queries = append(log.queries, request.URL.RawQuery)
		log.mutex.Unlock()
		return next.RoundTrip(request)
	})
}

// take returns the queries since the last call.
func (log *requestLog) take() []string {
	log.mutex.Lock()
	defer log.mutex.Unlock()
	queries := log.queries
	log.queries = nil
	return queries
}
