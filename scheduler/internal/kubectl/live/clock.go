package live

import "net/http"

// A clockReader notes the Date of each answer, because this machine's clock may differ from the API server's.
type clockReader struct {
	next   http.RoundTripper
	reader *Reader
}

func (r clockReader) RoundTrip(request *http.Request) (*http.Response, error) {
	answer, err := r.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if date, err := http.ParseTime(answer.Header.Get("Date")); err == nil && !r.reader.clockStopped {
		r.reader.Contents.ServerTime = date
	}
	return answer, nil
}
